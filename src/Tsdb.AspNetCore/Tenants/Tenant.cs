using System.Runtime.CompilerServices;
using Tsdb.AspNetCore.Transport.Requests;
using Tsdb.Embedded;
using Tsdb.Model.Errors;
using Tsdb.Model.Placement;
using Tsdb.Query;
using Tsdb.Storage;
using Tsdb.Storage.StateFiles.Formats;
using Tsdb.Storage.Statistics;

namespace Tsdb.AspNetCore.Tenants;

/// <summary>The runtime state of a tenant: its database, limiters and usage.</summary>
/// <remarks>Safe for concurrent use; only its owner opens it and changes its limits, one call at a time.</remarks>
/// <param name="name">Its name.</param>
/// <param name="queueLength">The maximum number of its queued queries.</param>
/// <param name="allMemory">The memory of all queries.</param>
/// <param name="time">The clock.</param>
internal sealed class Tenant(string name, int queueLength, QueryMemory allMemory, TimeProvider time)
{
    private const int ExcessResultsPerSecond = 100;

    private static readonly TimeSpan RetryWhenFull = TimeSpan.FromSeconds(30);

    private readonly Lock _gate = new(); // guards the usage
    private Usage _usage; // excludes the samples that the engine counts
    private volatile TenantStore? _store;
    private volatile SampleRate? _rate;
    private long _maxBytes = long.MaxValue;
    private long _rejectedWrites;
    private long _excessResults; // the samples of rules beyond the rate or storage limit

    public string Name => name;

    /// <summary>The tenant's ID in the engine.</summary>
    public TenantId Id { get; } = TenantId.OfName(name);

    /// <summary>True for the tenant of requests that name none.</summary>
    public bool IsDefault => Id == TenantId.Default;

    /// <summary>True to reject writes beyond its rate with 503, which every sender retries, and not with 429.</summary>
    public bool HasRetriedRateLimit { private get; init; }

    /// <summary>True once its requests are rejected.</summary>
    public bool IsBeingDeleted { get; set; }

    /// <summary>True while it is at or above its storage limit.</summary>
    public bool IsFull => Volatile.Read(ref _maxBytes) is var max and < long.MaxValue && Size.Bytes >= max;

    /// <summary>Its view of the database; null until that is open.</summary>
    public TimeSeriesDatabase? Database { get; private set; }

    /// <summary>The effective limits, including defaults.</summary>
    public IReadOnlyDictionary<TenantLimit, long> Limits { get; private set; } = new Dictionary<TenantLimit, long>();

    /// <summary>Limits its concurrent queries; null if only the server's limit applies.</summary>
    public QueryLimiter? QueryLimiter { get; private set; }

    /// <summary>Limits its exports separately, because they can take hours; null if it has no query limit.</summary>
    public QueryLimiter? ExportLimiter { get; private set; }

    /// <summary>Its query memory budget; null to use the server's.</summary>
    public QueryMemory? QueryMemory { get; private set; }

    /// <summary>The memory of its request bodies.</summary>
    public RequestShare RequestShare { get; } = new();

    /// <summary>Writes rejected by the rate or storage limit since startup.</summary>
    public long RejectedWrites => Interlocked.Read(ref _rejectedWrites);

    /// <summary>Series rejected by the series limit since startup.</summary>
    public long RejectedSeries => _store?.RefusedSeries ?? 0;

    /// <summary>Its usage on this node.</summary>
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

    /// <summary>Its size in all shard groups, at their last measurements.</summary>
    public TenantSize Size => _store?.Usage.Total ?? default;

    private SampleRate ExcessRate => field ??= new SampleRate(ExcessResultsPerSecond, () => Interlocked.Read(ref _excessResults), time);

    private long WrittenSamples => _store is { } store ? store.WrittenSamples + store.Usage.OtherSamples : 0;

    /// <summary>Attaches the tenant to the open database. Call <see cref="Limit"/> next.</summary>
    public void Open(TimeSeriesDatabase whole)
    {
        Database = IsDefault ? whole : whole.ForTenant(Id);
        _store = Database.Tenant;
    }

    /// <summary>Applies limits. Running queries keep the limits that they started with.</summary>
    public void Limit(IReadOnlyDictionary<TenantLimit, long> limits)
    {
        Limits = limits;
        Volatile.Write(ref _maxBytes, Find(TenantLimit.Bytes) ?? long.MaxValue);
        if (Find(TenantLimit.SamplesPerSecond) is var rate && rate != _rate?.PerSecond)
        {
            _rate = rate is null ? null : new SampleRate(rate.Value, () => WrittenSamples + RejectedSeries, time); // rejecting a series costs work too
        }

        if (Find(TenantLimit.Queries) is var queries && queries != QueryLimiter?.Count)
        {
            QueryLimiter = queries is null ? null : LimiterOf((int)queries);
            ExportLimiter = queries is null ? null : LimiterOf(1);
        }

        QueryLimiter LimiterOf(int count) => new(
            count, queueLength, $"Too many queries for the tenant: {count} running and {queueLength} queued (limit {TenantLimit.Queries.Name}).", time);

        if (Find(TenantLimit.QueryBytes) is var bytes && bytes != QueryMemory?.MaxBytes)
        {
            QueryMemory = bytes is null ? null : allMemory.ShareFairly(bytes.Value, $"{TenantLimit.QueryBytes.Name} of the tenant");
        }

        if (_store is { } store)
        {
            store.MaxSeries = Find(TenantLimit.Series);
            store.SetName(Name);
            store.Retention = Find(TenantLimit.Retention) is { } seconds ? TimeSpan.FromSeconds(seconds) : null;
        }
    }

    /// <summary>Adds to its usage.</summary>
    public void Count(Usage usage)
    {
        lock (_gate)
        {
            _usage += usage;
        }
    }

    /// <summary>Omits the samples that the calling async method writes from the usage, and returns their count.</summary>
    public StrongBox<long>? DeferSampleCount() => _store?.DeferSampleCount();

    /// <summary>Measures its current size.</summary>
    public TenantSize Measure(CancellationToken cancellationToken)
    {
        _store?.Measure(cancellationToken);
        return Size;
    }

    /// <summary>Rejects the samples of requests that are still running, so that none is stored after its deletion.</summary>
    public void Close() => _store?.Close();

    /// <summary>Returns the error with which a write must be rejected now; null if it is allowed.</summary>
    public Exception? CheckWriteLimits()
    {
        Exception? rejection = CheckStorageLimit() ?? CheckRateLimit();
        if (rejection is not null)
        {
            Interlocked.Increment(ref _rejectedWrites);
        }

        return rejection;
    }

    /// <summary>Like <see cref="CheckWriteLimits"/>, for a rule with few series. Alerts read those, so they may exceed the limits at a low rate.</summary>
    public Exception? CheckSmallResult(int samples)
    {
        if ((CheckStorageLimit() ?? CheckRateLimit()) is null)
        {
            return null;
        }

        if (ExcessRate.TimeToWait() is not null)
        {
            return CheckWriteLimits();
        }

        Interlocked.Add(ref _excessResults, samples);
        return null;
    }

    // Treated like a full disk: a retryable error, so that senders keep their samples.
    private UnavailableException? CheckStorageLimit() => Volatile.Read(ref _maxBytes) is var max and < long.MaxValue && Size.Bytes is var bytes && bytes >= max
        ? new($"Tenant {name} stores {bytes} bytes and has reached its maximum of {max} (limit {TenantLimit.Bytes.Name}): writes are rejected until " +
            "data is deleted or expires.", RetryWhenFull)
        : null;

    private Exception? CheckRateLimit()
    {
        if (_rate is not { } rate || rate.TimeToWait() is not { } wait)
        {
            return null;
        }

        string message = $"Tenant {name} exceeds {rate.PerSecond} samples per second (limit {TenantLimit.SamplesPerSecond.Name}). Nothing was written.";
        return HasRetriedRateLimit ? new UnavailableException(message, wait) : new RequestException(StatusCodes.Status429TooManyRequests, message, wait);
    }

    private long? Find(TenantLimit limit) => Limits.TryGetValue(limit, out long value) ? value : null;
}
