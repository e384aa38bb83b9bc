namespace Tsdb.Differential.Tests.Generating;

/// <summary>The functions, operators and modifiers of Prometheus 3.5, including experimental functions, grouped by operand type.</summary>
internal static class Language
{
    /// <summary>Functions that return a part of a date or time.</summary>
    public static string[] CalendarFunctions { get; } = ["days_in_month", "day_of_month", "day_of_week", "day_of_year", "hour", "minute", "month", "year"];

    /// <summary>Functions that amplify rounding errors for large arguments or arguments near 1.</summary>
    public static string[] SensitiveFunctions { get; } = ["sin", "cos", "tan", "acos", "acosh", "asin", "atanh"];

    /// <summary>Functions of one instant vector.</summary>
    public static string[] VectorFunctions { get; } =
    [
        "abs", "ceil", "exp", "floor", "ln", "log10", "log2", "sgn", "sqrt", "acos", "acosh", "asin", "asinh", "atan", "atanh", "cos", "cosh", "deg", "rad",
        "sin", "sinh", "tan", "tanh", "timestamp", "round", "clamp", "clamp_max", "clamp_min", .. CalendarFunctions,
    ];

    /// <summary>Functions of one range vector.</summary>
    public static string[] RangeFunctions { get; } =
    [
        "avg_over_time", "count_over_time", "last_over_time", "mad_over_time", "max_over_time", "min_over_time", "present_over_time", "stddev_over_time",
        "stdvar_over_time", "sum_over_time", "ts_of_last_over_time", "ts_of_max_over_time", "ts_of_min_over_time", "changes", "delta", "deriv", "idelta",
        "increase", "irate", "rate", "resets", "predict_linear", "quantile_over_time", "double_exponential_smoothing",
    ];

    /// <summary>Functions that amplify rounding errors by comparing adjacent values.</summary>
    public static string[] StepFunctions { get; } = ["changes", "delta", "deriv", "idelta", "increase", "irate", "rate", "resets"];

    /// <summary>Range functions that are safe for input with NaN. Prometheus 3.5 and later versions disagree on mad_over_time.</summary>
    public static string[] NanSafeRangeFunctions { get; } = [.. RangeFunctions.Where(name => name != "mad_over_time")];

    /// <summary>Functions that change labels, or are generated only at the top level of a query.</summary>
    public static string[] OtherFunctions { get; } =
    [
        "absent", "absent_over_time", "label_replace", "label_join", "sort", "sort_desc", "sort_by_label", "sort_by_label_desc", "histogram_quantile",
        "histogram_fraction", "histogram_avg", "histogram_count", "histogram_sum", "histogram_stddev", "histogram_stdvar", "info", "vector",
    ];

    /// <summary>Functions that return a scalar.</summary>
    public static string[] ScalarFunctions { get; } = ["time", "pi", "scalar"];

    /// <summary>Aggregations that return one series per group.</summary>
    public static string[] Aggregations { get; } = ["sum", "avg", "count", "min", "max", "group", "stddev", "stdvar", "quantile"];

    /// <summary>Aggregations that select a subset of their input series.</summary>
    public static string[] SelectingAggregations { get; } = ["topk", "bottomk", "limitk", "limit_ratio"];

    /// <summary>Arithmetic operators.</summary>
    public static string[] Arithmetic { get; } = ["+", "-", "*", "/", "%", "^", "atan2"];

    /// <summary>The arithmetic operators that do not magnify a dividend's rounding error.</summary>
    public static string[] SmoothArithmetic { get; } = [.. Arithmetic.Where(name => name != "%")];

    /// <summary>Comparison operators.</summary>
    public static string[] Comparisons { get; } = ["==", "!=", "<", "<=", ">", ">="];

    /// <summary>Set operators.</summary>
    public static string[] SetOperators { get; } = ["and", "or", "unless"];

    /// <summary>Matchers.</summary>
    public static string[] Matchers { get; } = ["=", "!~", "!=", "=~"];

    /// <summary>Selector modifiers, followed by other modifiers and syntax forms.</summary>
    public static string[] Modifiers { get; } =
    [
        "offset", "negative offset", "@ time", "@ start()", "@ end()", "by", "without", "on", "ignoring", "group_left", "group_right", "bool", "subquery",
        "subquery without step", "unary -", "count_values", "quoted name",
    ];

    /// <summary>All language features.</summary>
    public static IEnumerable<string> All =>
    [
        .. VectorFunctions, .. RangeFunctions, .. OtherFunctions, .. ScalarFunctions, .. Aggregations, .. SelectingAggregations, .. Arithmetic, .. Comparisons,
        .. SetOperators,
        .. Matchers, .. Modifiers,
    ];
}
