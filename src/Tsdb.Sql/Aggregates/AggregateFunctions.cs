using Tsdb.Sql.Expressions;
using Tsdb.Sql.Functions;
using Tsdb.Sql.Plans;
using Tsdb.Sql.Types;
using Tsdb.Tables.Values;

namespace Tsdb.Sql.Aggregates;

/// <summary>The names and types of the aggregate functions.</summary>
internal static class AggregateFunctions
{
    private static readonly Dictionary<string, string> Aliases = new()
    {
        ["mean"] = "avg",
        ["stddev_samp"] = "stddev",
        ["variance"] = "var",
        ["var_samp"] = "var",
        ["var_sample"] = "var",
        ["var_population"] = "var_pop",
        ["covar"] = "covar_samp",
        ["approx_median"] = "median",
        ["quantile_cont"] = "percentile_cont",
        ["quantile_disc"] = "percentile_disc",
        ["first"] = "min_by",
        ["arg_min"] = "min_by",
        ["last"] = "max_by",
        ["arg_max"] = "max_by",
    };

    // Each returns the type of the result and then those of the parameters, or null if the arguments do not fit.
    private static readonly Dictionary<string, Overload> Overloads = new (string Names, Overload Overload)[]
    {
        ("count", types => [SqlType.Int64, .. types]),
        ("approx_distinct", types => types is [var any] ? [SqlType.UInt64, any] : null),
        ("sum", types => types is [var type] && AsQuantity(type) is { } quantity ? [quantity, quantity] : null),
        ("avg median", types => types is [var type] && AsDivisible(type) is { } quantity ? [quantity, quantity] : null),
        ("min max first_value last_value", types => types is [var any] ? [any, any] : null),
        ("bool_and bool_or", types => types is [{ Kind: SqlKind.Boolean or SqlKind.Null }] ? [SqlType.Boolean, SqlType.Boolean] : null),
        ("bit_and bit_or bit_xor", types => types is [var type] && AsQuantity(type) is { IsInteger: true } integer ? [integer, integer] : null),
        ("stddev stddev_pop var var_pop", types => OfFloats(types, 1, SqlType.Float64)),
        ("corr covar_samp covar_pop regr_slope regr_intercept regr_r2 regr_avgx regr_avgy regr_sxx regr_syy regr_sxy percentile_cont",
            types => OfFloats(types, 2, SqlType.Float64)),
        ("regr_count", types => OfFloats(types, 2, SqlType.UInt64)),
        ("approx_percentile_cont", types => types is [_, _] or [_, _, { IsInteger: true }] && AsDivisible(types[0]) is { } quantity
            ? [quantity, quantity, SqlType.Float64, .. types[2..]]
            : null),
        ("selector_first selector_last selector_min selector_max", types => types is [var any, { Kind: SqlKind.Timestamp }] ? [any, .. types] : null),
        ("min_by max_by", types => types is [var any, _] ? [any, .. types] : null),
        ("count_if", types => types is [{ Kind: SqlKind.Boolean or SqlKind.Null }] ? [SqlType.Int64, SqlType.Int64] : null),
        ("percentile_disc", types => types is [{ Kind: not (SqlKind.Text or SqlKind.Null) } type, _] ? [type, type, SqlType.Float64] : null),
        ("string_agg", types => types is [_, { Kind: SqlKind.Text or SqlKind.Null }] ? [SqlType.Text, SqlType.Text, SqlType.Text] : null),
    }.SelectMany(family => family.Names.Split(' '), (family, name) => KeyValuePair.Create(name, family.Overload)).ToDictionary();

    private delegate SqlType[]? Overload(SqlType[] types);

    public static IReadOnlyCollection<string> Names { get; } = new HashSet<string>([.. Overloads.Keys, .. Aliases.Keys]);

    public static string CanonicalName(string name) => Aliases.GetValueOrDefault(name, name);

    /// <exception cref="StatementException">The function does not take such arguments.</exception>
    public static Signature Resolve(string name, IReadOnlyList<Expr> arguments)
    {
        string canonical = CanonicalName(name);
        SqlType[] types = Overloads[canonical]([.. arguments.Select(argument => argument.Type)]) ?? throw Mismatch(name, arguments);
        return canonical switch
        {
            "string_agg" when arguments[1] is not Constant => throw new StatementException($"the separator of {name} must be a constant"),
            "percentile_cont" or "percentile_disc" or "approx_percentile_cont" when !IsFraction(arguments[1]) =>
                throw new StatementException($"the percentile of {name} must be a constant from 0 to 1"),
            _ => new Signature(canonical, types[1..], types[0]),
        };
    }

    public static StatementException Mismatch(string name, IReadOnlyList<Expr> arguments) =>
        new($"the function {name} does not take the arguments ({string.Join(", ", arguments.Select(argument => argument.Type))})"
            + FunctionReference.UsageOf(name));

    /// <summary>Returns the arguments that are not constant options.</summary>
    public static IEnumerable<Expr> ValuesOf(AggregateCall call) =>
        call.Name is "string_agg" or "percentile_cont" or "percentile_disc" or "approx_percentile_cont" ? call.Arguments.Take(1) : call.Arguments;

    private static bool IsFraction(Expr value) =>
        value is Constant { Type.IsNumber: true, Value: { IsNumber: true } number } && number.AsDouble() is >= 0 and <= 1;

    private static SqlType? AsQuantity(SqlType type) => type switch
    {
        { Kind: SqlKind.Null } => SqlType.Int64,
        { IsNumber: true } or { Kind: SqlKind.Duration } => type,
        _ => null,
    };

    // The type of a result that may lie between two values.
    private static SqlType? AsDivisible(SqlType type) => AsQuantity(type) is { IsInteger: true } ? SqlType.Float64 : AsQuantity(type);

    private static SqlType[]? OfFloats(SqlType[] types, int count, SqlType result) =>
        types.Length == count && types.All(type => type.IsNumber || type.Kind == SqlKind.Null) ? [result, .. types.Select(_ => SqlType.Float64)] : null;
}
