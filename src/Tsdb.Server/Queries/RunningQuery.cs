using System.Diagnostics;
using Tsdb.Query;
using Tsdb.Query.Errors;

namespace Tsdb.Server.Queries;

/// <summary>A query from its admission to the end of its answer. Its evaluation uses it on one thread; others may look at it.</summary>
internal sealed class RunningQuery : IDisposable
{
    private readonly Func<MemoryAccount> _openMemory;
    private MemoryAccount? _memory;
    private volatile QueryState _state = QueryState.Waiting;

    /// <summary>Creates a query that waits for its turn.</summary>
    /// <param name="id">Its number, unique while the server runs.</param>
    /// <param name="description">What it is.</param>
    /// <param name="admitted">When it came.</param>
    /// <param name="openMemory">Opens its memory account when it asks for it.</param>
    public RunningQuery(long id, QueryDescription description, DateTimeOffset admitted, Func<MemoryAccount> openMemory)
    {
        Id = id;
        Description = description;
        Admitted = admitted;
        _openMemory = openMemory;
    }

    /// <summary>Its number, unique while the server runs.</summary>
    public long Id { get; }

    /// <summary>What it is.</summary>
    public QueryDescription Description { get; }

    /// <summary>When it came.</summary>
    public DateTimeOffset Admitted { get; }

    /// <summary>What it is doing.</summary>
    public QueryState State
    {
        get => _state;
        set => _state = value;
    }

    /// <summary>How long it waited for its turn, once it is or was its turn.</summary>
    public TimeSpan Waited { get; set; }

    /// <summary>How long it was evaluated, once it was.</summary>
    public TimeSpan Evaluated { get; set; }

    /// <summary>Ends the query: its client left, its time is up, or it was ended.</summary>
    public CancellationToken Stop { get; set; }

    /// <summary>Cancelled when an administrator ends the query.</summary>
    public CancellationTokenSource Ended { get; } = new(); // without timer or handle it needs no disposing, so it can be cancelled at any time

    /// <summary>True once it has taken so long that its threads are slowed down; set when it is the query's turn.</summary>
    public Func<bool> IsLong { get; set; } = static () => false;

    /// <summary>Has work executed on a thread that helps with the query; set when it is the query's turn.</summary>
    public Action<IThreadPoolWorkItem> CallHelper { get; set; } = static _ => { };

    /// <summary>How long the thread it is evaluated on can be spared; null for as long as it takes.</summary>
    public TimeSpan? Patience { get; set; }

    /// <summary>How far the evaluation of an expression is, which the query engine tells.</summary>
    public QueryProgress Progress { get; } = new();

    /// <summary>The account of what is not an expression; whatever it holds is given back when the answer is sent.</summary>
    public MemoryAccount Memory => _memory ??= _openMemory();

    /// <summary>Bytes of memory it holds.</summary>
    public long HeldBytes => Progress.HeldBytes + (_memory?.HeldBytes ?? 0);

    /// <summary>The parameters of an expression's evaluation, with this query's progress and helpers.</summary>
    public QueryParameters Adapt(QueryParameters parameters) => parameters with
    {
        Progress = Progress,
        Memory = Description.Tenant?.QueryMemory,
        CallHelper = CallHelper,
        GiveWay = Patience is { } patience ? EndAfter(patience) : QueryThread.GiveWay,
    };

    /// <inheritdoc/>
    public void Dispose() => _memory?.Dispose();

    // A timer as short as this wakes two threads for each query, which costs a tenth of a small one; looking at the clock costs next to nothing.
    private static Action<CancellationToken> EndAfter(TimeSpan patience)
    {
        long start = Stopwatch.GetTimestamp();
        return _ =>
        {
            if (Stopwatch.GetElapsedTime(start) >= patience)
            {
                throw new QueryTimeoutException(patience);
            }
        };
    }
}

/// <summary>What a query is doing.</summary>
internal enum QueryState
{
    /// <summary>It waits for its turn.</summary>
    Waiting,

    /// <summary>It is evaluated.</summary>
    Running,

    /// <summary>Its answer is being sent.</summary>
    Answering,
}
