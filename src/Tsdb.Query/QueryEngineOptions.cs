using Tsdb.Model.Placement;
using Tsdb.Query.Evaluation;
using Tsdb.Query.Syntax;

namespace Tsdb.Query;

/// <summary>The limits and defaults of a query engine. None affects stored data, so all may change between runs.</summary>
public sealed record QueryEngineOptions
{
    private readonly QueryMemory _memory = new(MemoryBudget.Guest.QueryBytesFor(bytesPerQuery: 0));
    private readonly bool _isMemorySet;

    /// <summary>The maximum number of steps in a range query. At least 1. Default 11,000, which covers a week at 1-minute resolution.</summary>
    public int MaxPointsPerSeries { get; init; } = 11_000;

    /// <summary>The maximum number of samples that a query may hold in memory, including results. At least 1. Default 50 million.</summary>
    public long MaxSamplesPerQuery { get; init; } = 50_000_000;

    /// <summary>The maximum number of bytes that a query may hold in memory, including results. At least 1 MiB. Default 1 GiB.</summary>
    public long MaxBytesPerQuery
    {
        get;
        init
        {
            field = value;
            long totalBytes = MemoryBudget.Guest.QueryBytesFor(value);
            _memory = _isMemorySet || _memory.MaxBytes == totalBytes ? _memory : new QueryMemory(totalBytes);
        }
    } = 1L << 30;

    /// <summary>
    /// The memory budget of all queries, shared by every engine that uses the same instance. Default: a new budget of 1/8 of the process's memory, from 32 MiB
    /// to 2 GiB, or more if <see cref="MaxBytesPerQuery"/> is set and needs it.
    /// </summary>
    public QueryMemory Memory { get => _memory; init => (_memory, _isMemorySet) = (value, true); }

    /// <summary>
    /// The memory for cached results of range queries over a storage engine, so that a repeated query evaluates only its new or changed steps. Default 0, which
    /// disables the cache. Has no effect with <see cref="QueryFeatures.DelayedNameRemoval"/>, where a series' name can depend on other steps.
    /// </summary>
    public long CacheBytes { get; init; }

    /// <summary>The query timeout; a request may set a shorter one. Must be positive. Default 2 minutes.</summary>
    public TimeSpan Timeout { get; init; } = TimeSpan.FromMinutes(2);

    /// <summary>How far back an instant selector looks for a sample, unless the request overrides it. Must be positive. Default 5 minutes.</summary>
    public TimeSpan Lookback { get; init; } = TimeSpan.FromMinutes(5);

    /// <summary>The step of a subquery that omits it, as in <c>x[1h:]</c>. Must be positive. Default 1 minute.</summary>
    public TimeSpan DefaultSubqueryStep { get; init; } = TimeSpan.FromMinutes(1);

    /// <summary>
    /// The maximum number of threads per query, including the calling thread. Additional threads are used only while the pool has idle ones. Does not affect
    /// results. At least 1. Default: the CPU count.
    /// </summary>
    public int Parallelism { get; init; } = Environment.ProcessorCount;

    /// <summary>
    /// True if a query that only reads may omit data that is corrupt, or in an unavailable storage tier, with a warning. Default false: such a query fails.
    /// </summary>
    public bool AllowPartialResults { get; init; }

    /// <summary>The enabled language features.</summary>
    public QueryFeatures Features { get; init; } = QueryFeatures.Default;

    /// <summary>The query size limits.</summary>
    public SyntaxLimits Syntax { get; init; } = SyntaxLimits.Default;

    /// <summary>The thresholds for parallel evaluation; tests lower them.</summary>
    internal ParallelThresholds Thresholds { get; init; } = ParallelThresholds.Default;

    /// <summary>Learns the selectors of every query; null for none.</summary>
    internal IReadRecorder? Reads { get; init; }

    /// <summary>Checks every setting.</summary>
    /// <exception cref="ArgumentException">A setting is out of its range; the message names it.</exception>
    internal void Validate()
    {
        ArgumentNullException.ThrowIfNull(Features);
        ArgumentNullException.ThrowIfNull(Syntax);
        Syntax.Validate();
        ArgumentNullException.ThrowIfNull(Memory);
        ArgumentOutOfRangeException.ThrowIfLessThan(MaxPointsPerSeries, 1);
        ArgumentOutOfRangeException.ThrowIfLessThan(MaxSamplesPerQuery, 1);
        ArgumentOutOfRangeException.ThrowIfLessThan(Parallelism, 1);
        ArgumentOutOfRangeException.ThrowIfNegative(CacheBytes);
        ArgumentOutOfRangeException.ThrowIfLessThan(MaxBytesPerQuery, 1 << 20);
        ArgumentOutOfRangeException.ThrowIfLessThan(Timeout, TimeSpan.FromMilliseconds(1));
        ArgumentOutOfRangeException.ThrowIfLessThan(Lookback, TimeSpan.FromMilliseconds(1));
        ArgumentOutOfRangeException.ThrowIfLessThan(DefaultSubqueryStep, TimeSpan.FromMilliseconds(1));
    }
}
