using System.Globalization;
using System.Text.Json;
using NodaTime;
using Tsdb.Embedded.Charts.Macros;
using Tsdb.Embedded.Charts.Points;
using Tsdb.Model.Time;
using Tsdb.Sql.Time;

namespace Tsdb.Embedded.Charts.Requests;

/// <summary>Reads a chart from named texts, which are the same in an HTTP request and in an alerting rule.</summary>
/// <param name="find">Returns the text of a name; null if there is none.</param>
/// <param name="invalid">Creates the error for a name and a reason.</param>
internal sealed class ChartParameters(Func<string, string?> find, Func<string, string, Exception> invalid)
{
    private const int DefaultSteps = 500;
    private const long MaxDurationMs = 1000 * 365 * TimeSpan.MillisecondsPerDay;

    /// <summary>Returns the request for a query in a range, which excludes its end.</summary>
    public ChartRequest Read(string query, long startMs, long endMs)
    {
        double steps = Number("steps") ?? DefaultSteps;
        long stepMs = Duration("step")
            ?? ChartRequest.StepFor(endMs - startMs, steps is >= 1 and <= 11_000 ? (int)steps : throw invalid("steps", "expected 1 to 11000"));
        return new ChartRequest(query, Choice<ChartLanguage>("language"), new MacroValues(startMs, endMs, stepMs))
        {
            Form = Choice<ChartForm>("form"),
            Reduction = Choice<Reduction>("reduce"),
            Variables = Variables(),
            Database = find("db"),
            Zone = find("zone") is not { } name || (TimeText.ParseZone(name) ?? throw invalid("zone", $"unknown time zone \"{name}\"")) is not { } zone
                || (zone.MinOffset, zone.MaxOffset) == (Offset.Zero, Offset.Zero) ? null : zone,
            KeepsBins = Flag("keep_bins") ?? false,
            SkipsPartialBins = Flag("whole_bins") ?? false,
        };
    }

    public double? Number(string name) => find(name) is not { } text ? null
        : double.TryParse(text, CultureInfo.InvariantCulture, out double number) && double.IsFinite(number) ? number
        : throw invalid(name, "expected a number");

    public long? Duration(string name) => find(name) is not { } text ? null
        : (double.TryParse(text, CultureInfo.InvariantCulture, out double seconds) ? Math.Round(1000 * seconds)
            : PrometheusDuration.TryParse(text, out TimeSpan duration) ? duration.TotalMilliseconds
            : 0) is >= 1 and <= MaxDurationMs and var ms ? (long)ms
        : throw invalid(name, "expected seconds, or a duration such as 30s or 2h");

    public bool? Flag(string name) => find(name) switch
    {
        null => null,
        "true" => true,
        "false" => false,
        _ => throw invalid(name, "expected true or false"),
    };

    // The first value is the default.
    private T Choice<T>(string name)
        where T : struct, Enum
    {
        string[] names = Array.ConvertAll(Enum.GetNames<T>(), one => one.ToLowerInvariant());
        int index = Array.IndexOf(names, find(name) ?? names[0]);
        return index >= 0 ? Enum.GetValues<T>()[index] : throw invalid(name, $"expected one of {string.Join(", ", names)}");
    }

    private ChartVariable[] Variables()
    {
        try
        {
            return ChartVariable.Parse(find("variables"));
        }
        catch (JsonException error)
        {
            throw invalid("variables", $"expected a JSON array such as [{{\"name\":\"host\",\"values\":[\"a\"]}}]: {error.Message}");
        }
    }
}
