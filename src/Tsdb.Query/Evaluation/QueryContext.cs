using System.Globalization;
using System.Text;
using Tsdb.Model.Matching;
using Tsdb.Model.Placement;
using Tsdb.Model.Reading;
using Tsdb.Model.Time;
using Tsdb.Query.Evaluation.Memory;
using Tsdb.Query.Results;
using Tsdb.Query.Syntax.Tree;

namespace Tsdb.Query.Evaluation;

/// <summary>
/// What all operators of one query share. Used by one thread; a thread that helps has a copy with a source, columns, statistics and annotations of
/// its own.
/// </summary>
internal sealed record QueryContext
{
    /// <summary>Where series are found.</summary>
    public required ISeriesSource Source { get; init; }

    /// <summary>Whose series.</summary>
    public required TenantId Tenant { get; init; }

    /// <summary>The steps of the whole query, which <c>@ start()</c> and <c>@ end()</c> refer to.</summary>
    public required StepGrid QueryGrid { get; init; }

    /// <summary>The requested end; the last step may lie before it.</summary>
    public required QueryTime QueryEnd { get; init; }

    /// <summary>How far back an instant selector looks for a sample, in milliseconds.</summary>
    public required long LookbackMs { get; init; }

    /// <summary>The step of a subquery that names none, in milliseconds.</summary>
    public required long DefaultSubqueryStepMs { get; init; }

    /// <summary>Stops the query: the caller's wish or the time limit.</summary>
    public required CancellationToken CancellationToken { get; init; }

    /// <summary>What the query holds in memory.</summary>
    public required QueryBudget Budget { get; init; }

    /// <summary>Shown how far the query is; null when nobody watches.</summary>
    public required QueryProgress? Progress { get; init; }

    /// <summary>Lends columns.</summary>
    public required ColumnPool Columns { get; init; }

    /// <summary>What the query has cost so far.</summary>
    public QueryStatistics Statistics { get; init; } = new();

    /// <summary>Warnings and infos raised so far.</summary>
    public AnnotationCollector Annotations { get; init; } = new();

    /// <summary>What the source tells of the samples it gives; shared by all threads of the query.</summary>
    public ReadingNotes Notes { get; init; } = new();

    /// <summary>Which parts of the language are on.</summary>
    public required QueryFeatures Features { get; init; }

    /// <summary>True for a range query.</summary>
    public required bool IsRangeQuery { get; init; }

    /// <summary>
    /// True where only counts and sums of histograms are asked for: then Prometheus reads no more of them than that, and tells of each sample whether a reset
    /// came before it, which shows in warnings.
    /// </summary>
    public bool TellsResets { get; init; }

    /// <summary>How many threads may evaluate series of the query at once; 1 for the calling one alone.</summary>
    public required int Parallelism { get; init; }

    /// <summary>Has work executed on a thread that helps.</summary>
    public required Action<IThreadPoolWorkItem> CallHelper { get; init; }

    /// <summary>When several threads are worth their while.</summary>
    public required ParallelThresholds Thresholds { get; init; }

    /// <summary>The query as it was given, for naming positions in it.</summary>
    public required string QueryText { get; init; }

    /// <summary><c>step()</c>: the distance between steps in seconds; 0 in an instant query.</summary>
    public double StepSeconds => IsRangeQuery ? QueryGrid.Step.Ms / 1000.0 : 0;

    /// <summary><c>range()</c>: the time from start to end in seconds; 0 in an instant query.</summary>
    public double RangeSeconds => (QueryEnd.Ms - QueryGrid.Start.Ms) / 1000.0;

    /// <summary>Selects series for the query, on its account.</summary>
    public SeriesSelection SelectionOf(IReadOnlyList<LabelMatcher> matchers, TimeRange range) =>
        new(Tenant, matchers, range) { Memory = Budget, Notes = Notes };

    /// <summary>Tells those who watch how far the query is.</summary>
    public void ReportProgress() => Progress?.Report(Statistics.SeriesRead, Statistics.SamplesRead, Budget.HeldBytes);

    /// <summary>Where a piece of the query begins, as line and column in bytes, both from 1: "1:7".</summary>
    public string PositionOf(TextSpan span)
    {
        ReadOnlySpan<char> before = QueryText.AsSpan(0, Math.Min(span.Start, QueryText.Length));
        int lineStart = before.LastIndexOf('\n') + 1;
        int column = Encoding.UTF8.GetByteCount(before[lineStart..]) + 1;
        return string.Create(CultureInfo.InvariantCulture, $"{before.Count('\n') + 1}:{column}");
    }
}
