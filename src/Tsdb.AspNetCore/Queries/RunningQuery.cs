using System.Diagnostics;
using Tsdb.AspNetCore.Transport;
using Tsdb.InfluxQL;
using Tsdb.Query;
using Tsdb.Query.Errors;
using Tsdb.Sql;

namespace Tsdb.AspNetCore.Queries;

/// <summary>A query from admission to the end of its response. Evaluated on one thread; other threads may read its state.</summary>
internal sealed class RunningQuery : IResponseAdmission, IDisposable
{
    private readonly Func<MemoryAccount> _openMemory;
    private MemoryAccount? _memory;
    private volatile QueryState _state = QueryState.Waiting;

    /// <summary>Creates a queued query.</summary>
    /// <param name="id">Its ID, unique within the process.</param>
    /// <param name="description">Describes it in logs.</param>
    /// <param name="admitted">Its arrival time.</param>
    /// <param name="openMemory">Opens its memory account on first use.</param>
    public RunningQuery(long id, QueryDescription description, DateTimeOffset admitted, Func<MemoryAccount> openMemory)
    {
        Id = id;
        Description = description;
        Admitted = admitted;
        _openMemory = openMemory;
    }

    public long Id { get; }

    public QueryDescription Description { get; }

    /// <summary>The arrival time.</summary>
    public DateTimeOffset Admitted { get; }

    public QueryState State
    {
        get => _state;
        set => _state = value;
    }

    /// <summary>The time spent queued; set when it starts running.</summary>
    public TimeSpan QueueTime { get; set; }

    /// <summary>The evaluation time; set when evaluation ends.</summary>
    public TimeSpan EvaluationTime { get; set; }

    /// <summary>Canceled on disconnect, on timeout, or by an administrator.</summary>
    public CancellationToken Stop { get; set; }

    /// <summary>Canceled when an administrator cancels the query.</summary>
    public CancellationTokenSource AdminCancellation { get; } = new(); // has no timer or wait handle, so it is never disposed and can be canceled at any time

    /// <summary>The CPU time that it has used on query threads.</summary>
    public CpuAccount Cpu { get; } = new();

    /// <summary>Returns true once the query or its response is too long for the thread pool; set when it starts running.</summary>
    public Func<bool> IsLong { get; set; } = static () => false;

    /// <summary>Runs work on a helper thread; set when the query starts running.</summary>
    public Action<IThreadPoolWorkItem> CallHelper { get; set; } = static _ => { };

    /// <summary>The time limit of inline evaluation; null for none.</summary>
    public TimeSpan? InlineTimeout { get; set; }

    /// <summary>True while it runs ahead of the queue, which it may only until it is long.</summary>
    public bool IsOnTrial { get; set; }

    /// <summary>The error of an InfluxQL statement, which fails within a successful response.</summary>
    public string? StatementError { get; set; }

    /// <summary>Admits its response if that is large; null once the query has ended.</summary>
    public LargeResponses? Responses { get; set; }

    /// <summary>True once <see cref="Responses"/> has admitted it.</summary>
    public bool HasLargeResponse { get; set; }

    /// <summary>Evaluation progress, updated by the query engine.</summary>
    public QueryProgress Progress { get; } = new();

    /// <summary>The budget of a rule or a continuous query; null for other queries.</summary>
    public QueryMemory? RuleMemory { private get; init; }

    /// <summary>The memory account for work other than PromQL evaluation. Released when the response has been sent.</summary>
    public MemoryAccount Memory => _memory ??= _openMemory();

    /// <summary>The memory that the query currently uses.</summary>
    public long HeldBytes => Progress.HeldBytes + (_memory?.HeldBytes ?? 0);

    private QueryMemory? Budget => RuleMemory ?? Description.Tenant?.QueryMemory;

    /// <summary>Adds this query's progress, memory and helpers to evaluation parameters.</summary>
    public QueryParameters Adapt(QueryParameters parameters) => parameters with
    {
        Progress = Progress,
        Memory = Budget,
        CallHelper = CallHelper,
        GiveWay = CreateGiveWay(),
    };

    /// <summary>Adds this query's progress and memory to evaluation parameters.</summary>
    public InfluxQueryParameters Adapt(InfluxQueryParameters parameters) => parameters with
    {
        Progress = Progress,
        Memory = Budget,
        CallHelper = CallHelper,
        GiveWay = CreateGiveWay(),
    };

    /// <inheritdoc cref="Adapt(InfluxQueryParameters)"/>
    public SqlRequest Adapt(SqlRequest parameters) => parameters with
    {
        Progress = Progress,
        Memory = Budget,
        CallHelper = CallHelper,
        GiveWay = CreateGiveWay(),
    };

    /// <summary>Returns the callback for long loops. It waits for the query's turn, or throws when an inline run or a trial is over.</summary>
    public Action<CancellationToken> CreateGiveWay() =>
        InlineTimeout is { } timeout ? ThrowAfter(timeout) : IsOnTrial ? GiveWayOnTrial : QueryThread.GiveWay;

    /// <summary>Releases what was charged to <see cref="Memory"/>, before the evaluation starts again.</summary>
    public void ResetMemory() => Interlocked.Exchange(ref _memory, null)?.Dispose();

    /// <inheritdoc/>
    public void Admit(long bytes) => Responses?.Add(this, bytes);

    /// <inheritdoc/>
    public void Dispose() => _memory?.Dispose();

    private void GiveWayOnTrial(CancellationToken stop)
    {
        QueryThread.GiveWay(stop);
        if (IsOnTrial && Cpu.IsLong)
        {
            throw new QueryTimeoutException(CpuAccount.LongAfter);
        }
    }

    // Polls the clock: such a short timer would wake 2 threads per query, which costs 10% of a small one.
    private static Action<CancellationToken> ThrowAfter(TimeSpan timeout)
    {
        long start = Stopwatch.GetTimestamp();
        return _ =>
        {
            if (Stopwatch.GetElapsedTime(start) >= timeout)
            {
                throw new QueryTimeoutException(timeout);
            }
        };
    }
}

/// <summary>The phase of a query.</summary>
internal enum QueryState
{
    /// <summary>Queued for a concurrency slot.</summary>
    Waiting,

    /// <summary>Being evaluated.</summary>
    Running,

    /// <summary>Sending its response.</summary>
    Responding,
}
