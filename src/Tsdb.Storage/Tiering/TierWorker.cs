using System.Runtime.CompilerServices;
using Microsoft.Extensions.Logging;
using Tsdb.Model.Errors;
using Tsdb.Model.Time;
using Tsdb.Storage.Blocks.Format;
using Tsdb.Storage.Blocks.Reading;
using Tsdb.Storage.Compaction;
using Tsdb.Storage.Deletion;
using Tsdb.Storage.Head.Shards;
using Tsdb.Storage.Manifests;
using Tsdb.Storage.Telemetry;
using Tsdb.Storage.Threads;
using Tsdb.Storage.Tiering.Store;

namespace Tsdb.Storage.Tiering;

/// <summary>The background loops that tier blocks and collect garbage. Started by <see cref="Start"/>, stopped by <see cref="DisposeAsync"/>.</summary>
/// <remarks>They are separate loops, so that the holder is renewed during a long upload. Safe for concurrent use.</remarks>
internal sealed class TierWorker : IAsyncDisposable
{
    private const int CollectionsPerGrace = 4;

    private static readonly TimeSpan MaxInterval = TimeSpan.FromSeconds(10);

    // How long a block waits for a copy to adopt, and for the memtables that have samples of its window.
    private static readonly TimeSpan Patience = TimeSpan.FromDays(1);

    private readonly PublishedBlocks _published;
    private readonly Shard[] _shards;
    private readonly TierWindows _windows;
    private readonly DeletedSamples _deleted;
    private readonly BlockEvictor _evictor;
    private readonly TierCollector _collector;
    private readonly TimeProvider _time;
    private readonly ILogger _log;
    private readonly Duty _tiering;
    private readonly Duty _collecting;
    private readonly ConditionalWeakTable<Block, CorruptionException> _corrupt = [];
    private readonly CancellationTokenSource _stop = new(); // has no timer or wait handle, so needs no disposal
    private Task _loops = Task.CompletedTask;

    /// <summary>Creates a worker that is not running yet.</summary>
    public TierWorker(
        PublishedBlocks published, Shard[] shards, CompactionWorker compaction, DeletedSamples deleted, TierHolder holder, TimeProvider time, ILogger log)
    {
        (_published, _shards, _windows, _deleted, _time, _log) = (published, shards, compaction.TierWindows!, deleted, time, log);
        (Tier, Holder) = (published.Files.Tier!, holder);
        (_evictor, _collector) = (new BlockEvictor(published, compaction, holder, log), new TierCollector(Tier, holder));
        (_tiering, _collecting) = (new Duty(log), new Duty(log));
        Tier.Metrics.Observe(() => Tier.Cache.SizeBytes, () => CountPending());
    }

    public StorageTier Tier { get; }

    public TierHolder Holder { get; }

    /// <summary>Passes tiered blocks between shard groups.</summary>
    public required TierTransfer Transfer { get; init; }

    /// <summary>Starts the loops.</summary>
    public void Start()
    {
        TimeSpan interval = TimeSpan.FromTicks(Math.Min(MaxInterval.Ticks, Tier.Options.Grace.Ticks / CollectionsPerGrace));
        _loops = Task.WhenAll(RunAsync(_collecting, stop => KeepAsync(isRequested: false, stop)), RunAsync(_tiering, stop => TierAsync(false, stop)));

        Task RunAsync(Duty duty, Func<CancellationToken, Task> work) => Task.Run(() => BackgroundLoop.RunAsync(
            async () =>
            {
                await duty.RunAsync(work, _stop.Token).ConfigureAwait(false);
                await Task.Delay(interval, _time, _stop.Token).ConfigureAwait(false);
            },
            onFailure: _ => { }, // the duty has reported it
            interval,
            _time,
            _stop.Token));
    }

    /// <summary>Tiers the blocks that are ready, and collects garbage.</summary>
    /// <exception cref="UnavailableException">Something failed; it will be retried.</exception>
    public async Task SyncAsync(CancellationToken cancellationToken)
    {
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, _stop.Token);
        try
        {
            await _tiering.RunAsync(token => TierAsync(isRequested: true, token), stop.Token).ConfigureAwait(false);
            await _collecting.RunAsync(token => KeepAsync(isRequested: true, token), stop.Token).ConfigureAwait(false);
        }
        catch (Exception failure) when (failure is IOException or CorruptionException or DataFolderException)
        {
            throw new UnavailableException(failure.Message, MaxInterval);
        }
    }

    /// <summary>Returns the current status. Makes no request.</summary>
    public TierStatus ReadStatus()
    {
        ILookup<bool, BlockMeta> isTiered = _published.Sets.SelectMany(set => set.All).ToLookup(block => block.IsTiered, block => block.Meta);
        BlockMeta[] tiered = [.. isTiered[true].DistinctBy(block => block.Tier!.Id)];
        return new TierStatus(
            isTiered[false].Sum(block => block.SizeBytes) + tiered.Sum(block => block.Index.LengthBytes),
            tiered.Sum(block => block.SizeBytes),
            tiered.Length,
            CountPending(),
            Tier.Cache.SizeBytes,
            _tiering.Error ?? _collecting.Error);
    }

    /// <summary>Stops the loops, and fails the requests in flight.</summary>
    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync().ConfigureAwait(false);
        Tier.Store.Close();
        await _loops.ConfigureAwait(false);
        await _tiering.DisposeAsync().ConfigureAwait(false);
        await _collecting.DisposeAsync().ConfigureAwait(false);
    }

    private IEnumerable<TierUnit> Units => _windows.UnitsOf(_published.Samples.All.Select(block => block.Meta));

    private int CountPending() => Units.Where(unit => unit.IsPending).SelectMany(unit => unit.Local).DistinctBy(block => block.Id).Count();

    private async Task KeepAsync(bool isRequested, CancellationToken cancellationToken)
    {
        DateTimeOffset now = _time.GetUtcNow();
        TimeSpan since = now - DateTimeOffset.FromUnixTimeMilliseconds(Holder.State.CollectedMs);
        if (!isRequested && since.Duration() < Tier.Options.Grace / CollectionsPerGrace && _collecting.Error is null)
        {
            await Holder.PublishAsync(cancellationToken).ConfigureAwait(false);
            return;
        }

        if (await _collector.CollectAsync(cancellationToken).ConfigureAwait(false) is > 0 and int deleted)
        {
            TierLog.Collected(_log, deleted);
        }

        await Holder.RecordCollectionAsync(now, cancellationToken).ConfigureAwait(false);
    }

    private async Task TierAsync(bool isRequested, CancellationToken cancellationToken)
    {
        // An interrupted upload is resumed before another takes its place.
        HashSet<BlockId?> ids = [.. Units.Select(unit => unit.Ready?.Id)];
        BlockId? interrupted = Holder.State.Upload?.Block;
        Block[] ready = [.. _published.Samples.All.Where(block => ids.Contains(block.Meta.Id))
            .OrderBy(block => (block.Meta.Id != interrupted, block.Meta.Range.MinTimeNs))];
        if (interrupted is not null && !ids.Contains(interrupted))
        {
            await Holder.EndUploadAsync(cancellationToken).ConfigureAwait(false);
        }

        IReadOnlyList<StoredHolder>? holders = null;
        foreach (Block block in ready.Where(block => !_corrupt.TryGetValue(block, out _) && (isRequested || !AwaitsFlush(block))))
        {
            holders ??= await StoredHolder.ReadAllAsync(Tier.Store, cancellationToken).ConfigureAwait(false);
            await TierAsync(block, holders, cancellationToken).ConfigureAwait(false);
        }

        if (ready.Select(block => _corrupt.TryGetValue(block, out CorruptionException? found) ? found : null).OfType<CorruptionException>().FirstOrDefault()
            is { } first)
        {
            throw new UnavailableException($"A corrupt block stays local until it is repaired: {first.Message}", MaxInterval);
        }
    }

    private async Task TierAsync(Block block, IReadOnlyList<StoredHolder> holders, CancellationToken cancellationToken)
    {
        if (!block.TryAcquire())
        {
            return;
        }

        try
        {
            // Compaction removes deleted samples first.
            if (_deleted.MaskOf(block) is null && !await _evictor.TryAdoptAsync(block, holders, cancellationToken).ConfigureAwait(false)
                && (Tier.Options.Role is not { IsPrimary: false } || !IsPatient(block)))
            {
                await (Tier.Options.Role?.UploadObstacle is { } obstacle
                    ? throw new UnavailableException(obstacle, MaxInterval)
                    : _evictor.UploadAsync(block, cancellationToken)).ConfigureAwait(false);
                await Holder.PublishAsync(cancellationToken).ConfigureAwait(false); // offers it to the replicas
            }
        }
        catch (CorruptionException corruption)
        {
            _corrupt.Add(block, corruption);
        }
        finally
        {
            block.Release();
        }
    }

    // Replicas flush at different times, and would otherwise tier different parts of the window.
    private bool AwaitsFlush(Block block)
    {
        TimeRange window = CompactionTiers.RangeOf(_windows.Tier, _windows.WindowOf(block.Meta.Range.MinTimeNs));
        return IsPatient(block) && _shards.SelectMany(shard => shard.Memtables.OldestFirst).Any(memtable => memtable.Range.Overlaps(window));
    }

    // The wait starts when the block was written or became due, whichever is later.
    private bool IsPatient(Block block) => _time.GetUtcNow() - block.Meta.Id.Created < Patience || !_windows.IsDue(block.Meta, since: Patience);

    /// <summary>Runs one kind of work at a time, and remembers why it last failed.</summary>
    private sealed class Duty(ILogger log) : IAsyncDisposable
    {
        private readonly SemaphoreSlim _turn = new(1, 1);
        private volatile string? _error;

        public string? Error => _error;

        public async Task RunAsync(Func<CancellationToken, Task> work, CancellationToken cancellationToken)
        {
            await _turn.WaitAsync(cancellationToken).ConfigureAwait(false);
            try
            {
                await work(cancellationToken).ConfigureAwait(false);
                if (Interlocked.Exchange(ref _error, null) is not null)
                {
                    TierLog.Resumed(log);
                }
            }
            catch (Exception failure) when (!cancellationToken.IsCancellationRequested)
            {
                if (Interlocked.Exchange(ref _error, failure.Message) != failure.Message)
                {
                    TierLog.Delayed(log, failure.Message);
                }

                throw;
            }
            finally
            {
                _turn.Release();
            }
        }

        public async ValueTask DisposeAsync()
        {
            await _turn.WaitAsync().ConfigureAwait(false); // waits for requested work
            _turn.Dispose();
        }
    }
}
