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
using Tsdb.Storage.Threads;
using Tsdb.Storage.Tiering.Store;

namespace Tsdb.Storage.Tiering;

/// <summary>The background loops that tier blocks, collect garbage and probe the store, from <see cref="Start"/> until disposal.</summary>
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
    private readonly TierProbe _probe;
    private readonly TimeProvider _time;
    private readonly ILogger _log;
    private readonly TierDuty _tiering;
    private readonly TierDuty _collecting;
    private readonly TierDuty _probing;
    private readonly ConditionalWeakTable<Block, CorruptionException> _corrupt = [];
    private readonly CancellationTokenSource _stop = new(); // has no timer or wait handle, so needs no disposal
    private volatile TierFindings _findings = new(0, []);
    private BlockId? _surveyed; // the holder at the time of the findings
    private Task _loops = Task.CompletedTask;

    /// <summary>Creates a worker that is not running yet.</summary>
    public TierWorker(
        PublishedBlocks published, Shard[] shards, CompactionWorker compaction, DeletedSamples deleted, TierHolder holder, TimeProvider time, ILogger log)
    {
        (_published, _shards, _windows, _deleted, _time, _log) = (published, shards, compaction.TierWindows!, deleted, time, log);
        (Tier, Holder) = (published.Files.Tier!, holder);
        (_evictor, _collector) = (new BlockEvictor(published, compaction, holder, log), new TierCollector(Tier, published.Samples, holder, time, log));
        (_tiering, _collecting, _probing, _probe) = (new TierDuty(log), new TierDuty(log), new TierDuty(log), new TierProbe(Tier, published.Samples));
        Tier.Metrics.Observe(
            () => Tier.Cache.SizeBytes, () => CountPending(), () => _findings.UnaccountedBlocks, () => _findings.FormerHolderBlocks, () => Fault is not null);
    }

    public StorageTier Tier { get; }

    public TierHolder Holder { get; }

    /// <summary>Passes tiered blocks between shard groups.</summary>
    public required TierTransfer Transfer { get; init; }

    public required TierRecovery Recovery { get; init; }

    /// <summary>Why some tiered samples cannot be read; null if the last probe succeeded.</summary>
    public string? Fault => _probing.Error;

    /// <summary>Starts the loops.</summary>
    public void Start()
    {
        TimeSpan interval = TimeSpan.FromTicks(Math.Min(MaxInterval.Ticks, Tier.Options.Grace.Ticks / CollectionsPerGrace));
        _loops = Task.WhenAll(RunAsync(_collecting, KeepAsync), RunAsync(_tiering, stop => TierAsync(false, stop)), RunAsync(_probing, _probe.StepAsync));

        Task RunAsync(TierDuty duty, Func<CancellationToken, Task> work) => Task.Run(() => new BackgroundLoop("tier", interval, _time)
            .RunAsync(() => duty.RunAsync(work, _stop.Token), onFailure: _ => { }, _stop.Token)); // the duty reports failures
    }

    /// <summary>Tiers the blocks that are ready, and collects garbage.</summary>
    /// <exception cref="UnavailableException">Something failed; it will be retried.</exception>
    public async Task SyncAsync(CancellationToken cancellationToken)
    {
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, _stop.Token);
        try
        {
            // Uploads may fail because the bucket is full, which a collection remedies.
            Task tiering = _tiering.RunAsync(token => TierAsync(isRequested: true, token), stop.Token);
            await tiering.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            await Task.WhenAll(tiering, _collecting.RunAsync(CollectAsync, stop.Token)).ConfigureAwait(false);
            await _probing.RunAsync(_probe.StepAsync, stop.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing); // for the status
        }
        catch (Exception failure) when (failure is IOException or CorruptionException or DataFolderException)
        {
            throw new UnavailableException(failure.Message, MaxInterval);
        }
    }

    /// <inheritdoc cref="TierProbe.CheckAllAsync"/>
    public async Task RequireReadableAsync(CancellationToken cancellationToken)
    {
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, _stop.Token);
        await _probing.RunAsync(_probe.CheckAllAsync, stop.Token).ConfigureAwait(false);
    }

    /// <inheritdoc cref="TierRecovery.RecoverAsync"/>
    public async Task<RecoveryReport> RecoverAsync(RecoveryRequest request, CancellationToken cancellationToken)
    {
        RecoveryReport? report = null;
        await RunCommandAsync(async stop => report = await Recovery.RecoverAsync(request, stop).ConfigureAwait(false), cancellationToken).ConfigureAwait(false);
        return report!;
    }

    /// <inheritdoc cref="HolderRemover.ForgetAsync"/>
    public Task ForgetAsync(string name, bool isConfirmed, CancellationToken cancellationToken) =>
        RunCommandAsync(stop => new HolderRemover(Tier, _published.Samples, Holder, _log).ForgetAsync(name, isConfirmed, stop), cancellationToken);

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
            _tiering.Error ?? _collecting.Error ?? Fault,
            Holder.State.Released.Values.Count(release => release.Stage != ReleaseStage.HandedOver),
            _findings.UnaccountedBlocks,
            _findings.FormerHolderBlocks,
            _findings.Warnings);
    }

    /// <summary>Stops the loops, and fails the requests in flight.</summary>
    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync().ConfigureAwait(false);
        Tier.Store.Close();
        await _loops.ConfigureAwait(false);
        await _tiering.DisposeAsync().ConfigureAwait(false);
        await _probing.DisposeAsync().ConfigureAwait(false);
        await _collecting.DisposeAsync().ConfigureAwait(false);
    }

    private IEnumerable<TierUnit> Units => _windows.UnitsOf(_published.Samples.All.Select(block => block.Meta));

    private int CountPending() => Units.Where(unit => unit.IsPending).SelectMany(unit => unit.Local).DistinctBy(block => block.Id).Count();

    private async Task RunCommandAsync(Func<CancellationToken, Task> command, CancellationToken cancellationToken)
    {
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, _stop.Token);
        await _collecting.RunAsync(
            async token =>
            {
                await command(token).ConfigureAwait(false);
                await SurveyAsync(() => TierInventory.TakeAsync(Tier.Store, Holder, token)).ConfigureAwait(false);
            },
            stop.Token).ConfigureAwait(false);
    }

    // A start makes no request unless the holder has to be written. The first write of a run may reveal a copy or a loss, which a collection reports.
    private async Task KeepAsync(CancellationToken cancellationToken)
    {
        TierFile before = Holder.State;
        TimeSpan since = _time.GetUtcNow() - DateTimeOffset.FromUnixTimeMilliseconds(before.CollectedMs);
        if (since.Duration() < Tier.Options.Grace / CollectionsPerGrace && _collecting.Error is null)
        {
            await Holder.PublishAsync(cancellationToken).ConfigureAwait(false);
            if (Holder.State.Revision == before.Revision || Holder.State.Holder == _surveyed)
            {
                return;
            }
        }

        await CollectAsync(cancellationToken).ConfigureAwait(false);
    }

    private async Task CollectAsync(CancellationToken cancellationToken)
    {
        long nowMs = _time.GetUtcNow().ToUnixTimeMilliseconds();
        await SurveyAsync(() => _collector.CollectAsync(cancellationToken)).ConfigureAwait(false);
        Holder.Ledger.Update(state => state with { CollectedMs = nowMs });
    }

    private async Task SurveyAsync(Func<Task<TierInventory>> take)
    {
        Block[] tiered = [.. _published.Samples.All.Where(block => block.IsTiered)];
        TierInventory inventory = await take().ConfigureAwait(false);
        var findings = TierFindings.Of(inventory, tiered.Intersect(_published.Samples.All).Select(block => block.Meta), Holder.State);
        findings.LogChanges(_findings, _log);
        (_findings, _surveyed) = (findings, inventory.Own.Id);
        if (findings.LacksObjects)
        {
            _probe.Suspect();
        }

        inventory.Own.ThrowIfRejected();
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
            EndInterruptedUpload();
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
            if (Holder.State.Upload?.Block != block.Meta.Id)
            {
                EndInterruptedUpload();
            }

            // Compaction removes deleted samples first.
            if (_deleted.MaskOf(block) is null && !await _evictor.TryAdoptAsync(block, holders, cancellationToken).ConfigureAwait(false)
                && (Tier.Options.Role is not { IsPrimary: false } || !IsPatient(block)))
            {
                await _evictor.UploadAsync(block, cancellationToken).ConfigureAwait(false);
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

    // If the local block has been lost or become corrupt, the upload may be its only copy.
    private void EndInterruptedUpload() => Holder.EndUpload(isRedundant: Holder.State.Upload is { } upload && _published.Samples.All.Any(block =>
        block.Meta.Tier?.Id != upload.Id && !block.Corruption.IsFound && (block.Meta.Id == upload.Block || block.Meta.Replaces.Contains(upload.Block))));

    // Replicas flush at different times, and would otherwise tier different parts of the window.
    private bool AwaitsFlush(Block block)
    {
        TimeRange window = CompactionTiers.RangeOf(_windows.Tier, _windows.WindowOf(block.Meta.Range.MinTimeNs));
        return IsPatient(block) && _shards.SelectMany(shard => shard.Memtables.OldestFirst).Any(memtable => memtable.Range.Overlaps(window));
    }

    // The wait starts when the block was written or became due, whichever is later.
    private bool IsPatient(Block block) => _time.GetUtcNow() - block.Meta.Id.Created < Patience || !_windows.IsDue(block.Meta, since: Patience);
}
