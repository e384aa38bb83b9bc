using Microsoft.Extensions.Logging;
using Tsdb.Model.Errors;
using Tsdb.Model.Placement;
using Tsdb.Model.Writing;
using Tsdb.Storage.Telemetry;

namespace Tsdb.Storage.Head.Shards;

/// <summary>Applies backpressure to new series while the managed heap, which holds their labels and index, is above a limit. Safe for concurrent use.</summary>
/// <remarks>
/// The heap is measured rather than estimated, so the protocols' caches count too. Only a full collection distinguishes series from garbage: one is forced when
/// the heap looks too large, and then not again for 20 times as long as it took.
/// </remarks>
/// <param name="limitBytes">The limit.</param>
/// <param name="time">The clock.</param>
/// <param name="log">Logs rejections.</param>
internal sealed class SeriesAdmission(long limitBytes, TimeProvider time, ILogger log)
{
    private const int BytesBetweenChecks = 256 << 10;
    private const int SeriesOverheadBytes = 200; // approximate, excluding its labels
    private const int CopiesOfSeries = 4; // in the head, in the caches of the protocols, and in tables that are growing
    private const int PauseFactor = 20;
    private const int ReserveDivisor = 16;
    private const int MonitoringReserveDivisor = 32;
    private const int MinMonitoringReserveBytes = 1 << 20;

    private static readonly TimeSpan MinCollectionInterval = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan RetryAfter = TimeSpan.FromSeconds(5);

    private readonly Lock _gate = new();
    private readonly LogThrottle _logThrottle = new(time);
    private readonly Dictionary<(SeriesPriority, TenantId), long> _reserved = []; // since the heap was last within the limit; guarded by _gate
    private readonly Dictionary<SeriesPriority, long> _reservedTotals = []; // guarded by _gate
    private readonly string _reason = $"New series are rejected while the heap is above {limitBytes} bytes (setting Storage:NewSeriesHeapLimit). " +
        "Writes to existing series succeed, and idle series are being evicted. Try again, reduce the number of series, or add memory.";

    private volatile bool _hasReserved;
    private long _uncheckedBytes;
    private long _nextCollection; // a timestamp of the clock; guarded by _gate
    private long _rejections;
    private long _lastRejection; // a timestamp of the clock
    private int _maxLabelBytes; // an estimate, so updates may race
    private volatile bool _isFull;

    /// <summary>Set if an application may have filled the heap. The limit then applies only once the series may take more memory than is free.</summary>
    public (long ProcessBytes, Func<long> CountSeries)? Guest { get; init; }

    /// <summary>The number of rejected writes.</summary>
    public long Rejections => Volatile.Read(ref _rejections);

    /// <summary>Returns true if a write was rejected recently.</summary>
    public bool HasRejectedWithin(TimeSpan span) => Rejections > 0 && time.GetElapsedTime(Volatile.Read(ref _lastRejection)) <= span;

    /// <summary>Returns true if there is memory for one more new series.</summary>
    public bool HasMemoryFor(int labelBytes)
    {
        if (labelBytes > _maxLabelBytes)
        {
            _maxLabelBytes = labelBytes;
        }

        if (!_isFull && Interlocked.Add(ref _uncheckedBytes, labelBytes + SeriesOverheadBytes) < BytesBetweenChecks)
        {
            return true;
        }

        Volatile.Write(ref _uncheckedBytes, 0);
        bool isFull = _isFull = IsAboveLimit() && IsFullWithoutGarbage();
        if (!isFull && _hasReserved)
        {
            lock (_gate)
            {
                _reserved.Clear();
                _reservedTotals.Clear();
                _hasReserved = false;
            }
        }

        return !isFull;
    }

    /// <summary>Admits a series above the limit, from the reserve of its priority. Returns false beyond the tenant's share of that.</summary>
    public bool TryReserve(TenantId tenant, SeriesPriority priority, int labelBytes)
    {
        long capacity = priority == SeriesPriority.Ordinary
            ? limitBytes / ReserveDivisor
            : Math.Max(MinMonitoringReserveBytes, limitBytes / MonitoringReserveDivisor);
        long bytes = labelBytes + SeriesOverheadBytes;
        lock (_gate)
        {
            long own = _reserved.GetValueOrDefault((priority, tenant)) + bytes;
            long total = _reservedTotals.GetValueOrDefault(priority) + bytes;
            if (!FairShare.Allows(own, total, capacity))
            {
                return false;
            }

            (_reserved[(priority, tenant)], _reservedTotals[priority], _hasReserved) = (own, total, true);
            return true;
        }
    }

    /// <summary>Counts and logs a rejection, and returns its error.</summary>
    public UnavailableException Reject() => new(CountRejection(), RetryAfter);

    /// <summary>Counts and logs a rejection, and returns its reason.</summary>
    public string CountRejection()
    {
        Volatile.Write(ref _lastRejection, time.GetTimestamp());
        Interlocked.Increment(ref _rejections);
        if (_logThrottle.IsDue())
        {
            StorageLog.NewSeriesRejected(log, _reason);
        }

        return _reason;
    }

    private bool IsAboveLimit()
    {
        long heapBytes = GC.GetTotalMemory(forceFullCollection: false);
        return heapBytes > limitBytes
            && (Guest is not { } guest || guest.CountSeries() * CopiesOfSeries * (_maxLabelBytes + SeriesOverheadBytes) > guest.ProcessBytes - heapBytes);
    }

    private bool IsFullWithoutGarbage()
    {
        lock (_gate)
        {
            long started = time.GetTimestamp();
            if (started >= _nextCollection)
            {
                GC.Collect();
                long ended = time.GetTimestamp();
                _nextCollection = ended + Math.Max((ended - started) * PauseFactor, (long)(MinCollectionInterval.TotalSeconds * time.TimestampFrequency));
            }

            return IsAboveLimit();
        }
    }
}
