using NodaTime;
using Tsdb.Embedded.Charts.Macros;
using Tsdb.Embedded.Charts.Points;
using Tsdb.Model.Time;

namespace Tsdb.Embedded.Charts.Requests;

/// <summary>How the result of a query is shown.</summary>
internal enum ChartForm
{
    Lines,

    /// <summary>Lines that are added up, and so need common times.</summary>
    Stack,

    /// <summary>One bar for each row or bin.</summary>
    Bars,

    /// <summary>Every row, or the value at each whole step, as a heatmap needs them.</summary>
    Steps,

    /// <summary>Only the figures.</summary>
    Figures,

    /// <summary>The rows of a statement, or the values at the end of the range.</summary>
    Table,

    /// <summary>All rows of a statement, all samples of a selector, or else the lines.</summary>
    Export,

    /// <summary>The plan of a query in SQL, as a table.</summary>
    Plan,
}

/// <summary>A query as a dashboard has it, with macros and variables, and how it is shown.</summary>
internal sealed record ChartRequest(string Query, ChartLanguage Language, MacroValues Period)
{
    public const int MaxBars = 4000;
    public const int DefaultLimit = 500;

    private const int MaxSteps = 11_000;
    private const int MinSteps = 25;
    private const int MaxUnthinnedRows = 1_000_000;

    private static readonly long[] RoundSteps =
    [
        1, 2, 5, 10, 20, 50, 100, 200, 500,
        .. Times(TimeSpan.MillisecondsPerSecond, 1, 2, 5, 10, 15, 30), .. Times(TimeSpan.MillisecondsPerMinute, 1, 2, 5, 10, 15, 30),
        .. Times(TimeSpan.MillisecondsPerHour, 1, 2, 3, 6, 12), .. Times(TimeSpan.MillisecondsPerDay, 1, 2, 7, 30, 90, 365),
    ];

    public ChartForm Form { get; init; }

    /// <summary>The figure that is wanted. PromQL is evaluated differently for each.</summary>
    public Reduction Reduction { get; init; }

    public IReadOnlyList<ChartVariable> Variables { get; init; } = [];

    /// <summary>The database of a statement.</summary>
    public string? Database { get; init; }

    /// <summary>The zone whose midnights start bins of whole days; null for UTC.</summary>
    public DateTimeZone? Zone { get; init; }

    /// <summary>The present time. Nothing later is evaluated in a range that has begun, since a rate would dip there.</summary>
    public long NowMs { get; init; } = long.MaxValue;

    /// <summary>The most series.</summary>
    public int Limit { get; init; } = DefaultLimit;

    /// <summary>True if the figures of a mean over the automatic interval describe its bins, as a sum of hourly means does.</summary>
    public bool KeepsBins { get; init; }

    /// <summary>True to leave out the bins of a sum or a count that the range covers only in part. The empty bins after its last row are 0.</summary>
    public bool SkipsPartialBins { get; init; }

    public TimeRange Range => new(ToNs(Period.StartMs), ToNs(Period.EndMs) - 1);

    /// <summary>The end of the range, or the present if that is within it.</summary>
    public long PresentMs => Period.StartMs < NowMs ? Math.Min(Period.EndMs, NowMs) : Period.EndMs;

    /// <summary>True if the last value is shown with its age.</summary>
    public bool WantsLatest => Form == ChartForm.Figures && Reduction <= Reduction.Last;

    public bool WantsAges => Form == ChartForm.Figures && Reduction == Reduction.Aged;

    public static long ToNs(long milliseconds) => Timestamps.FromMilliseconds(milliseconds);

    /// <summary>Returns the shortest round step that divides a range into at most so many.</summary>
    public static long StepFor(long rangeMs, int steps) => RoundSteps.FirstOrDefault(stepMs => stepMs * steps >= rangeMs, RoundSteps[^1]);

    /// <summary>Returns the zone that bins of a length follow; null for UTC.</summary>
    public DateTimeZone? ZoneOfBins(long lengthNs) => lengthNs % NodaConstants.NanosecondsPerDay == 0 ? Zone : null;

    /// <param name="usesRange">False if the query has rows outside the range too.</param>
    public Thinning ThinningOf(bool usesRange)
    {
        long stepMs = Form == ChartForm.Figures ? (Period.RangeMs / MinSteps) + 1 : Period.StepMs * ((Period.RangeMs / Period.StepMs / MaxSteps) + 1);
        int maxRows = 4 * (int)(Math.Max(MinSteps, Period.RangeMs / stepMs) + 2);
        var thinning = new Thinning(Range, ToNs(stepMs), maxRows) { FollowsRows = !usesRange };
        return Form switch
        {
            ChartForm.Bars => thinning with { MaxRows = MaxBars, Refusal = TooManyBars },
            ChartForm.Steps => thinning with { MaxRows = MaxUnthinnedRows, Refusal = $"a series has more than {MaxUnthinnedRows} rows: group them by time" },
            _ => thinning with { IsForFigures = Form == ChartForm.Figures, TakesMeans = Form == ChartForm.Stack },
        };
    }

    public static string TooManyBars => $"a series has more than {MaxBars} bars: choose a longer interval, a shorter time range, or lines";

    private static IEnumerable<long> Times(long unitMs, params int[] counts) => counts.Select(count => count * unitMs);
}
