using Tsdb.Model.Matching;
using Tsdb.Model.Placement;
using Tsdb.Model.Reading;
using Tsdb.Model.Time;
using Tsdb.Query.Evaluation.Memory;
using Tsdb.Query.Results;
using Tsdb.Query.Syntax.Tree;

namespace Tsdb.Query.Evaluation;

/// <summary>
/// State shared by the operators of one query. Not thread-safe: each worker thread has a copy with its own source, columns, statistics and annotations.
/// </summary>
internal sealed record QueryContext
{
    public required ISeriesSource Source { get; init; }

    public required TenantId Tenant { get; init; }

    /// <summary>Gives all selections the same deletions; null if the query needs none.</summary>
    public IReadPoint? ReadPoint { get; init; }

    /// <summary>Limits every selection to these virtual shards; null for all.</summary>
    public ShardSet? Shards { get; init; }

    /// <summary>True in a part that compares series: dropping a type or unit label then throws <see cref="Errors.TypeLabelsException"/>.</summary>
    public bool RejectsTypeLabels { get; init; }

    /// <summary>True in a part, which sends the only series of an aggregation group in place of its state.</summary>
    public bool SendsLoneSeries { get; init; }

    /// <summary>True at a coordinator once a part has rejected such labels: it then compares series itself.</summary>
    public bool ExpectsTypeLabels { get; init; }

    /// <summary>At a coordinator, the parts whose first row has not been read, in the order of the plan.</summary>
    public List<IDisposable> UnreadParts { get; } = [];

    /// <summary>The steps of the whole query, which <c>@ start()</c> and <c>@ end()</c> refer to.</summary>
    public required StepGrid QueryGrid { get; init; }

    /// <summary>The requested end time; the last step may be earlier.</summary>
    public required QueryTime QueryEnd { get; init; }

    /// <summary>How far back an instant selector looks for a sample, in milliseconds.</summary>
    public required long LookbackMs { get; init; }

    /// <summary>The default subquery step, in milliseconds.</summary>
    public required long DefaultSubqueryStepMs { get; init; }

    /// <summary>Signaled when the caller cancels or the query times out.</summary>
    public required CancellationToken CancellationToken { get; init; }

    public required QueryBudget Budget { get; init; }

    /// <summary>The tenant's share of the memory, which <see cref="Budget"/> charges; null if it has no limit of its own.</summary>
    public QueryMemory? MemoryShare { get; init; }

    /// <summary>Receives progress updates; may be null.</summary>
    public required QueryProgress? Progress { get; init; }

    public required ColumnPool Columns { get; init; }

    public QueryStatistics Statistics { get; init; } = new();

    /// <summary>Warnings and infos raised so far.</summary>
    public AnnotationCollector Annotations { get; init; } = new();

    /// <summary>Notes from the source about the samples it returned. Shared by all threads of the query.</summary>
    public ReadingNotes Notes { get; init; } = new();

    /// <summary>The enabled language features.</summary>
    public required QueryFeatures Features { get; init; }

    /// <summary>True for a range query.</summary>
    public required bool IsRangeQuery { get; init; }

    /// <summary>
    /// True if only histogram counts and sums are needed. Prometheus then reads only those and sets an explicit reset hint on each sample, which affects
    /// warnings.
    /// </summary>
    public bool DetectsResets { get; init; }

    /// <summary>The maximum number of threads that evaluate the query; 1 means only the calling thread.</summary>
    public required int Parallelism { get; init; }

    /// <summary>Schedules work on a worker thread.</summary>
    public required Action<IThreadPoolWorkItem> ScheduleWorker { get; init; }

    public required ParallelThresholds Thresholds { get; init; }

    /// <summary>The original query text, for reporting positions.</summary>
    public required string QueryText { get; init; }

    /// <summary>The only series to read; null for all. The selectors in <see cref="QueryText"/> are already restricted to it.</summary>
    public ISeriesScope? Scope { get; init; }

    /// <summary><c>step()</c>: the distance between steps in seconds; 0 in an instant query.</summary>
    public double StepSeconds => IsRangeQuery ? QueryGrid.Step.Ms / 1000.0 : 0;

    /// <summary><c>range()</c>: the time from start to end in seconds; 0 in an instant query.</summary>
    public double RangeSeconds => (QueryEnd.Ms - QueryGrid.Start.Ms) / 1000.0;

    /// <summary>Creates a series selection that is charged to the query's budget.</summary>
    public SeriesSelection SelectionOf(IReadOnlyList<LabelMatcher> matchers, TimeRange range) =>
        new(Tenant, matchers, range) { Memory = Budget, Notes = Notes, Shards = Shards, ReadPoint = ReadPoint, GiveWay = _ => Budget.ThrowIfStopped() };

    public void ReportProgress() => Progress?.Report(Statistics.SeriesRead, Statistics.SamplesRead, Budget.HeldBytes);

    /// <summary>Formats the start of a span as a 1-based line and byte column: "1:7".</summary>
    public string PositionOf(TextSpan span) => span.PositionIn(QueryText);
}
