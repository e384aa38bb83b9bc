using System.Diagnostics.Metrics;
using Tsdb.Storage.Telemetry;

namespace Tsdb.Storage.Tiering.Store;

/// <summary>The metrics of a storage tier, under the engine's meter. Safe for concurrent use.</summary>
internal sealed class TierMetrics : IDisposable
{
    private readonly Meter _meter = new(StorageMetrics.MeterName);
    private readonly Counter<long> _requests;
    private readonly Counter<long> _bytes;
    private readonly Counter<long> _errors;

    public TierMetrics()
    {
        _requests = _meter.CreateCounter<long>("tier_requests", description: "Requests to the storage tier, by operation: get, put, list or delete.");
        _bytes = _meter.CreateCounter<long>("tier_bytes", description: "Bytes transferred to and from the storage tier, by direction: upload or download.");
        _errors = _meter.CreateCounter<long>("tier_errors", description: "Requests to the storage tier that failed.");
    }

    /// <summary>Registers the gauges, and makes the counters visible before the first request.</summary>
    public void Observe(Func<long> cacheBytes, Func<long> pendingBlocks, Func<long> unaccountedBlocks, Func<long> formerHolderBlocks, Func<bool> isUnreadable)
    {
        _meter.CreateObservableGauge("tier_cache_bytes", cacheBytes, description: "Bytes of tiered chunks in the cache.");
        _meter.CreateObservableGauge("tier_pending_blocks", pendingBlocks, description: "Blocks that are due for the storage tier, and still local.");
        _meter.CreateObservableGauge(
            "tier_unaccounted_blocks", unaccountedBlocks, description: "Blocks in the storage tier that no data directory has or has released.");
        _meter.CreateObservableGauge(
            "tier_former_holder_blocks", formerHolderBlocks, description: "Blocks in the storage tier that only holders without a running server keep.");
        _meter.CreateObservableGauge("tier_unreadable", () => isUnreadable() ? 1 : 0, description: "1 if a tiered block was found unreadable, otherwise 0.");
        _errors.Add(0);
        Uploaded(0);
        Downloaded(0);
        foreach (string operation in (string[])["get", "put", "list", "delete"])
        {
            Requested(operation, count: 0);
        }
    }

    public void Requested(string operation, int count = 1) => _requests.Add(count, new KeyValuePair<string, object?>("operation", operation));

    public void Uploaded(long bytes) => _bytes.Add(bytes, new KeyValuePair<string, object?>("direction", "upload"));

    public void Downloaded(long bytes) => _bytes.Add(bytes, new KeyValuePair<string, object?>("direction", "download"));

    public void Failed() => _errors.Add(1);

    /// <inheritdoc/>
    public void Dispose() => _meter.Dispose();
}
