using System.Runtime.CompilerServices;
using Tsdb.Embedded;
using Tsdb.Model.Errors;
using Tsdb.Model.Placement;
using Tsdb.Query;
using Tsdb.Server.Access;
using Tsdb.Server.Transport.Requests;
using Tsdb.Storage;
using Tsdb.Storage.Statistics;

namespace Tsdb.Server.Tenants;

/// <summary>A tenant while the server runs: its database, what keeps it to its limits, and what it uses.</summary>
/// <remarks>Safe for concurrent use; only <see cref="TenantTable"/> opens it and changes its limits, one call at a time.</remarks>
/// <param name="name">Its name.</param>
/// <param name="queueLength">How many of its queries may wait.</param>
/// <param name="allMemory">The memory of all queries.</param>
/// <param name="time">The clock.</param>
internal sealed class Tenant(string name, int queueLength, QueryMemory allMemory, TimeProvider time)
{
    private static readonly TimeSpan RetryWhenFull = TimeSpan.FromSeconds(30);

    private readonly Lock _gate = new(); // guards the next two
    private Usage _usage; // without the samples that the engine counts
    private TenantSize _size;
    private volatile TenantStore? _store;
    private volatile SampleRate? _rate;
    private long _maxBytes = long.MaxValue;
    private long _refusedWrites;

    /// <summary>Its name.</summary>
    public string Name => name;

    /// <summary>Its number in the engine.</summary>
    public TenantId Id { get; } = TenantId.OfName(name);

    /// <summary>True for the tenant of all who name none.</summary>
    public bool IsDefault => Id == TenantId.Default;

    /// <summary>True once it takes no more requests.</summary>
    public bool IsBeingDeleted { get; set; }

    /// <summary>True while it has reached its limit of bytes.</summary>
    public bool IsFull => Volatile.Read(ref _maxBytes) is var max and < long.MaxValue && Size.Bytes >= max;

    /// <summary>The database as it sees it; null while that is not open.</summary>
    public TimeSeriesDatabase? Database { get; private set; }

    /// <summary>The limits that hold, its own or the defaults.</summary>
    public IReadOnlyDictionary<TenantLimit, long> Limits { get; private set; } = new Dictionary<TenantLimit, long>();

    /// <summary>Where its queries take turns; null where only the server's limit counts.</summary>
    public QueryTurns? QueryTurns { get; private set; }

    /// <summary>Where its exports do, which can take hours; null likewise.</summary>
    public QueryTurns? ExportTurns { get; private set; }

    /// <summary>What its queries take their memory from; null for that of all.</summary>
    public QueryMemory? QueryMemory { get; private set; }

    /// <summary>Requests that were refused for its rate or its bytes since the server started.</summary>
    public long RefusedWrites => Interlocked.Read(ref _refusedWrites);

    /// <summary>Series that were refused as too many since then.</summary>
    public long RefusedSeries => _store?.RefusedSeries ?? 0;

    /// <summary>What it has used of this server.</summary>
    public Usage Usage
    {
        get
        {
            lock (_gate)
            {
                return _usage with { Samples = _usage.Samples + (_store?.CountedSamples ?? 0) };
            }
        }
    }

    /// <summary>What it held when it was last measured.</summary>
    public TenantSize Size
    {
        get
        {
            lock (_gate)
            {
                return _size;
            }
        }
    }

    private long WrittenSamples => _store?.WrittenSamples ?? 0;

    /// <summary>Takes its part of the open database; <see cref="Limit"/> comes next.</summary>
    public void Open(TimeSeriesDatabase whole)
    {
        Database = IsDefault ? whole : whole.ForTenant(Id);
        _store = Database.Tenant;
    }

    /// <summary>Lets limits hold. Queries that run go on under those that they began with.</summary>
    public void Limit(IReadOnlyDictionary<TenantLimit, long> limits)
    {
        Limits = limits;
        Volatile.Write(ref _maxBytes, Find(TenantLimit.Bytes) ?? long.MaxValue);
        if (Find(TenantLimit.SamplesPerSecond) is var rate && rate != _rate?.PerSecond)
        {
            _rate = rate is null ? null : new SampleRate(rate.Value, () => WrittenSamples + RefusedSeries, time); // refusing a series is work, too
        }

        if (Find(TenantLimit.Queries) is var queries && queries != QueryTurns?.Count)
        {
            QueryTurns = queries is null ? null : new QueryTurns((int)queries, queueLength, time);
            ExportTurns = queries is null ? null : new QueryTurns(1, queueLength, time);
        }

        if (Find(TenantLimit.QueryBytes) is var bytes && bytes != QueryMemory?.MaxBytes)
        {
            QueryMemory = bytes is null ? null : allMemory.Share(bytes.Value, $"{TenantLimit.QueryBytes.Name} of the tenant");
        }

        if (_store is { } store)
        {
            store.MaxSeries = Find(TenantLimit.Series);
            store.Retention = Find(TenantLimit.Retention) is { } seconds ? TimeSpan.FromSeconds(seconds) : null;
        }
    }

    /// <summary>Adds to what it has used.</summary>
    public void Count(Usage usage)
    {
        lock (_gate)
        {
            _usage += usage;
        }
    }

    /// <summary>Omits the samples that the calling async method writes from the usage, and returns their count.</summary>
    public StrongBox<long>? DeferSampleCount() => _store?.DeferSampleCount();

    /// <summary>Measures what it holds now.</summary>
    public TenantSize Measure(CancellationToken cancellationToken)
    {
        TenantSize size = _store?.Measure(cancellationToken) ?? default;
        lock (_gate)
        {
            return _size = size;
        }
    }

    /// <summary>Why it may not write now; null when it may.</summary>
    public Exception? RefuseWrite()
    {
        Exception? refusal = RefuseForBytes() ?? (Exception?)RefuseForRate();
        if (refusal is not null)
        {
            Interlocked.Increment(ref _refusedWrites);
        }

        return refusal;
    }

    // As a full disk is: a pause, in which senders keep their samples.
    private UnavailableException? RefuseForBytes() => Volatile.Read(ref _maxBytes) is var max and < long.MaxValue && Size.Bytes is var bytes && bytes >= max
        ? new($"The tenant {name} stores {bytes} bytes, and may store {max} (limit {TenantLimit.Bytes.Name}): writes are refused until some are deleted "
            + "or expire.", RetryWhenFull)
        : null;

    private RequestException? RefuseForRate() => _rate is { } rate && rate.TimeToWait() is { } wait
        ? new(
            StatusCodes.Status429TooManyRequests,
            $"The tenant {name} writes more than {rate.PerSecond} samples a second (limit {TenantLimit.SamplesPerSecond.Name}). Nothing was written.",
            wait)
        : null;

    private long? Find(TenantLimit limit) => Limits.TryGetValue(limit, out long value) ? value : null;
}
