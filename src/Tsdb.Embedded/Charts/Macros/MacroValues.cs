namespace Tsdb.Embedded.Charts.Macros;

/// <summary>The time range of a chart, which excludes its end, and its step.</summary>
internal readonly record struct MacroValues(long StartMs, long EndMs, long StepMs)
{
    /// <summary>The parameter that stands for the step, so that a parsed statement shows where its interval is automatic.</summary>
    public const string Interval = "__interval";

    public long RangeMs => EndMs - StartMs;

    /// <summary>Returns the value of one of Grafana's built-in variables in a statement; null for another name.</summary>
    public string? TextOf(string name) => name switch
    {
        "__from" => Count(StartMs),
        "__to" => Count(EndMs),
        Interval => $"{Count(StepMs)}ms",
        "__interval_ms" => Count(StepMs),
        "__rate_interval" => $"{Count(Math.Max(StepMs, TimeSpan.MillisecondsPerMinute))}ms",
        "__range" => $"{Count(RangeMs)}ms",
        "__range_ms" => Count(RangeMs),
        "__range_s" => Count((RangeMs + 500) / 1000),
        _ => null,
    };

    public static string Count(long value) => value.ToString(System.Globalization.CultureInfo.InvariantCulture);
}
