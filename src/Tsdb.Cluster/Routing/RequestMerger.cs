using System.Diagnostics;
using Tsdb.Model.Placement;
using Tsdb.Model.Writing;
using Tsdb.Storage;

namespace Tsdb.Cluster.Routing;

/// <summary>Merges the small requests of a tenant that arrive while one of its writes is in flight into the next write. Safe for concurrent use.</summary>
/// <remarks>
/// Each group then gets one message, WAL record and fsync for all of them, including this node's own group. Only requests that would succeed or fail together
/// are merged: those that have samples for every group, and no new series.
/// </remarks>
/// <param name="send">Sends a write and clears it, as <see cref="ShardWriter"/> does.</param>
/// <param name="reachesAllGroups">Returns true if every group that owns virtual shards has some of the given ones.</param>
/// <param name="time">The clock.</param>
internal sealed class RequestMerger(Func<PendingWrite, Durability, CancellationToken, Task> send, Func<ShardSet, bool> reachesAllGroups, TimeProvider time)
{
    private const int MaxRequestBytes = 512 << 10;
    private const int MaxMergedBytes = 8 << 20;

    // The wait adds to the timeout of a request, so it is short.
    private static readonly TimeSpan MaxWait = TimeSpan.FromMilliseconds(200);

    private readonly Lock _gate = new(); // guards the dictionary and the writes in it
    private readonly Dictionary<(TenantStore, Durability), MergedWrite?> _next = []; // has a key while one of its writes is in flight

    /// <summary>Sends what is pending, and adds the owners' reports to it.</summary>
    public async Task SendAsync(PendingWrite pending, Durability durability, CancellationToken cancellationToken)
    {
        if (pending is not { SizeBytes: <= MaxRequestBytes, HasNewSeries: false, Operations.Count: 0, Tenants.Count: 1 } || !reachesAllGroups(pending.Shards))
        {
            await send(pending, durability, cancellationToken).ConfigureAwait(false);
            return;
        }

        (TenantStore, Durability) key = (pending.Tenants.First(), durability);
        MergedWrite? merged = TryMerge(key, pending, out bool isFirst);
        if (merged is not null && await merged.WaitAsync(cancellationToken).ConfigureAwait(false))
        {
            pending.Clear();
            return;
        }

        Task sending = send(pending, durability, cancellationToken);
        _ = isFirst ? SendMergedAsync(key, sending) : null;
        await sending.ConfigureAwait(false);
    }

    private MergedWrite? TryMerge((TenantStore, Durability) key, PendingWrite pending, out bool isFirst)
    {
        lock (_gate)
        {
            isFirst = _next.TryAdd(key, null);
            if (isFirst || (_next[key] ??= new MergedWrite()) is not { Samples.SizeBytes: < MaxMergedBytes } merged)
            {
                return null;
            }

            merged.Samples.AddSamples(pending);
            return merged;
        }
    }

    private async Task SendMergedAsync((TenantStore Tenant, Durability Durability) key, Task inFlight)
    {
        while (true)
        {
            await inFlight.WaitAsync(MaxWait, time).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            MergedWrite? merged;
            lock (_gate)
            {
                if (!_next.Remove(key, out merged) || merged is null)
                {
                    return;
                }

                _next.Add(key, null);
            }

            inFlight = merged.SendAsync(send, key.Durability);
        }
    }

#pragma warning disable CA1001 // the token source has no timer or wait handle
    private sealed class MergedWrite
#pragma warning restore CA1001
    {
        private readonly Activity? _trace = Activity.Current;
        private readonly CancellationTokenSource _abandoned = new();
        private readonly TaskCompletionSource<bool> _isStored = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public PendingWrite Samples { get; } = new();

        // Returns false if the request must be sent alone. The samples of a canceled request must not arrive after its client's later writes.
        public async Task<bool> WaitAsync(CancellationToken cancellationToken)
        {
            try
            {
                return await _isStored.Task.WaitAsync(cancellationToken).ConfigureAwait(false);
            }
            catch (OperationCanceledException)
            {
                await _abandoned.CancelAsync().ConfigureAwait(false);
                throw;
            }
        }

        public async Task SendAsync(Func<PendingWrite, Durability, CancellationToken, Task> send, Durability durability)
        {
            Activity.Current = _trace; // not that of the request that started the loop
            try
            {
                _abandoned.Token.ThrowIfCancellationRequested();
                await send(Samples, durability, _abandoned.Token).ConfigureAwait(false);
                _isStored.SetResult(Samples.RejectedSeries == 0); // an owner may reject a series that it has evicted; each request needs its own report
            }
            catch (Exception) when (_abandoned.IsCancellationRequested)
            {
                _isStored.SetResult(false);
            }
            catch (Exception failure)
            {
                _isStored.SetException(failure);
            }
        }
    }
}
