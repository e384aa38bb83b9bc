using System.IO.Hashing;
using System.Text;
using Tsdb.Embedded.Charts.Points;
using Tsdb.Embedded.Charts.Requests;
using Tsdb.Model.Labels;
using Tsdb.Model.Matching;
using Tsdb.Rules.Yaml;

namespace Tsdb.Rules.Files;

/// <summary>The key <c>chart</c> of an alerting rule: how its expression is charted, and the condition on the figure of each series.</summary>
/// <param name="Written">The keys as they were written, for the dialog that edits them.</param>
/// <param name="Request">The chart, in a range that ends at the time 0.</param>
internal sealed record ChartCondition(IReadOnlyDictionary<string, string> Written, ChartRequest Request)
{
    private static readonly string[] Keys =
    [
        "title", "unit", "language", "db", "variables", "range", "step", "zone", "form", "keep_bins", "column", "reduce", "scale", "above", "below", "silent",
        "keep_last",
    ];

    /// <summary>The only column of a statement to watch; null for all.</summary>
    public string? Column => Written.GetValueOrDefault("column");

    public double? Above { get; private init; }

    public double? Below { get; private init; }

    /// <summary>How long a series may have no row.</summary>
    public long? SilentMs { get; private init; }

    /// <summary>Converts a figure to the unit of the threshold.</summary>
    public double Scale { get; private init; }

    /// <summary>True to keep an alert until a good value arrives, false to end it when its series falls silent; null to follow the figure.</summary>
    public bool? KeepsLast { get; private init; }

    /// <summary>True if an alert outlasts its series.</summary>
    public bool IsLatched => SilentMs is not null || KeepsLast == true;

    /// <summary>Changes with the query and with any key, as the expression of another rule would.</summary>
    public string Fingerprint => $"{XxHash32.HashToUInt32(Encoding.UTF8.GetBytes($"{Request.Query}\n{string.Concat(Written)}")):x8}";

    public RuleInputs Inputs
    {
        get
        {
            LabelMatcher[] metrics = IsLatched ? [new(Model.Matching.MatchType.Equal, LabelNames.MetricName, "ALERTS")] : [];

            // After an outage, the last value needs only a step to return, but a figure over the range needs all of it.
            long filledMs = Request.Reduction > Reduction.Last ? Request.Period.RangeMs : Request.Period.StepMs;
            return new RuleInputs(metrics, Request.Period.RangeMs, filledMs, Probes: []) { ReactsToAbsence = Above is null && KeepsLast is null };
        }
    }

    /// <summary>Returns null if the rule has no chart.</summary>
    public static ChartCondition? Read(YamlValue chart, string query) => chart.IsNull ? null : chart.Map(map =>
    {
        Dictionary<string, string> written = Keys.Where(key => map[key].Text() is { Length: > 0 }).ToDictionary(key => key, key => map[key].Text()!);
        var parameters = new ChartParameters(written.GetValueOrDefault, (key, reason) => map[key].Error(reason));
        (double? above, double? below, long? silentMs) = (parameters.Number("above"), parameters.Number("below"), parameters.Duration("silent"));
        if (((object?[])[above, below, silentMs]).Count(one => one is not null) != 1)
        {
            throw chart.Error("expected exactly one of above, below and silent");
        }

        long rangeMs = parameters.Duration("range") ?? throw map["range"].Error("expected the length of the chart's time range, such as 1h");
        ChartRequest request = parameters.Read(query, -Math.Max(rangeMs, 2 * silentMs ?? 0), 0);
        request = request with
        {
            Form = request.Form == ChartForm.Bars && silentMs is null ? ChartForm.Bars : ChartForm.Figures,
            Reduction = silentMs is not null ? Reduction.Aged
                : request.Reduction == Reduction.Current && parameters.Flag("keep_last") == true ? Reduction.Last
                : request.Reduction,
            Limit = int.MaxValue,

            // A sum or a count is too low in a bin that has only begun. That of the whole range lacks nothing.
            SkipsPartialBins = below is not null && request.Reduction != Reduction.Sum,
        };
        return new ChartCondition(written, request)
        {
            Above = above,
            Below = below,
            SilentMs = silentMs,
            Scale = parameters.Number("scale") ?? 1,
            KeepsLast = parameters.Flag("keep_last"),
        };
    });

    /// <summary>Returns the chart whose range ends with a millisecond.</summary>
    public ChartRequest At(long timeMs) =>
        Request with { Period = Request.Period with { StartMs = timeMs + 1 - Request.Period.RangeMs, EndMs = timeMs + 1 }, NowMs = timeMs };
}
