using System.Collections.Concurrent;
using Microsoft.Extensions.Logging;
using Tsdb.Model.Errors;
using Tsdb.Storage.Blocks;
using Tsdb.Storage.Blocks.Format;
using Tsdb.Storage.Files;
using Tsdb.Storage.Manifests;
using Tsdb.Storage.Telemetry;
using Tsdb.Storage.Tiering.Store;

namespace Tsdb.Storage.Tiering;

/// <summary>Keeps the holder of a data directory up to date, which protects its blocks in the storage tier from collection. Safe for concurrent use.</summary>
/// <remarks>A block is listed before it is uploaded or adopted, and until a grace period after its release (docs/decisions/0064).</remarks>
internal sealed class TierHolder : IDisposable
{
    private const int MaxWriters = 16;

    private readonly BlockFiles _blocks;
    private readonly StorageTier _tier;
    private readonly TimeProvider _time;
    private readonly ILogger _log;
    private readonly NeededBlocks _needed;
    private readonly BlockId _writer;
    private readonly Lazy<(string Fingerprint, string Mount)> _identity; // a restore creates the directory later
    private readonly long _started;
    private readonly ConcurrentDictionary<Claim, bool> _claims = [];
    private readonly SemaphoreSlim _turn = new(1, 1); // held while the holder is written

    /// <summary>Reads the state of a data directory, whose lock the caller holds. Makes no request.</summary>
    /// <exception cref="DataFolderException">The file TIER has a newer version.</exception>
    public TierHolder(BlockFiles blocks, DataDirectory directory, ManifestKeeper? manifest, TimeProvider time, ILogger log)
    {
        (_blocks, _tier, _time, _log, _started) = (blocks, blocks.Tier!, time, log, time.GetTimestamp());
        (_needed, _writer) = (new NeededBlocks(blocks.Files, directory), blocks.NewId());
        _identity = new(() => (blocks.Files.FingerprintOf(directory.Path), blocks.Files.MountOf(directory.Path)));
        Ledger = new TierLedger(blocks.Files, directory, _tier.Options.Address, manifest, log);
    }

    public TierLedger Ledger { get; }

    /// <summary>What the file TIER records.</summary>
    public TierFile State => Ledger.State;

    /// <summary>The grace period in force.</summary>
    /// <remarks>
    /// The clone of a whole machine looks like a reboot, and takes over the holder until its original notices. So after a reboot, a shorter period applies
    /// only once the former one has passed.
    /// </remarks>
    public TimeSpan Grace => State is var state && state.Location == Location && !IsSameMount(state)
        && state.Grace > _tier.Options.Grace && _time.GetElapsedTime(_started) < state.Grace ? state.Grace : _tier.Options.Grace;

    private string Location => $"{_tier.Options.Owner} {_identity.Value.Fingerprint}";

    /// <summary>Writes the holder if what it should list has changed, or to show that the server is running.</summary>
    public async Task PublishAsync(CancellationToken cancellationToken) =>
        (await WriteAsync(isForced: false, cancellationToken).ConfigureAwait(false))?.ThrowIfRejected();

    /// <summary>Writes the holder in any case. That detects a copy, and shows the store's time.</summary>
    public async Task<OwnHolder> RenewAsync(CancellationToken cancellationToken) =>
        (await TryRenewAsync(cancellationToken).ConfigureAwait(false)).ThrowIfRejected();

    /// <summary>Like <see cref="RenewAsync"/>, but returns if only the write fails, as it does in a full bucket.</summary>
    public Task<OwnHolder> TryRenewAsync(CancellationToken cancellationToken) => WriteAsync(isForced: true, cancellationToken)!;

    /// <summary>Lists the upload of a local block, in place of any other, and returns its id in the tier. An interrupted upload keeps its id.</summary>
    public async Task<BlockId> BeginUploadAsync(BlockId block, CancellationToken cancellationToken)
    {
        while (true)
        {
            Ledger.Update(state => state.Upload?.Block == block ? state : state with { Upload = (block, _blocks.NewId()) });
            await RenewAsync(cancellationToken).ConfigureAwait(false);
            if (State.Upload is { } upload)
            {
                return upload.Id;
            }
        }
    }

    /// <summary>Stops listing the upload as such.</summary>
    /// <param name="isRedundant">True to release its objects, because the local block is still live.</param>
    public void EndUpload(bool isRedundant) => Ledger.Update(state =>
        state.WithReleased(isRedundant && state.Upload is { } upload ? [upload.Id] : [], new BlockRelease()) with { Upload = null });

    /// <summary>Lists blocks that are already in the tier, until the result is disposed.</summary>
    /// <remarks>
    /// A block is safe to use if its <c>meta.json</c> exists afterwards, because a collector deletes that object and then reads the holders again.
    /// </remarks>
    public async Task<IDisposable> ClaimAsync(IReadOnlyCollection<BlockId> blocks, CancellationToken cancellationToken)
    {
        var claim = new Claim(this, blocks);
        _claims[claim] = true;
        try
        {
            await RenewAsync(cancellationToken).ConfigureAwait(false);
            return claim;
        }
        catch
        {
            claim.Dispose();
            throw;
        }
    }

    /// <inheritdoc/>
    public void Dispose() => _turn.Dispose();

    // Null if there was nothing to write.
    private async Task<OwnHolder?> WriteAsync(bool isForced, CancellationToken cancellationToken)
    {
        await _turn.WaitAsync(cancellationToken).ConfigureAwait(false);
        try
        {
            DateTimeOffset now = _time.GetUtcNow();
            (OwnHolder local, TierFile state) = (Compose(stored: null), State);
            UInt128 hash = local.Content.ContentHash;
            if (!isForced && hash == state.Published && state.Address == _tier.Options.Address && state.Location == Location
                && (IsSameMount(state) || Grace != _tier.Options.Grace)
                && (now - DateTimeOffset.FromUnixTimeMilliseconds(state.RenewedMs)).Duration() < StoredHolder.RenewalIntervalOf(Grace))
            {
                return null;
            }

            StoredHolder? stored = await BeginRevisionAsync(local, cancellationToken).ConfigureAwait(false);
            OwnHolder own = Compose(stored?.Content);
            try
            {
                await _tier.Store.WriteAsync(ObjectNames.HolderOf(own.Id, State.Revision), own.Content.Encode(), cancellationToken).ConfigureAwait(false);
            }
            catch (UnavailableException rejection)
            {
                return own with { Rejection = rejection };
            }

            // The last revision stays, because a concurrent listing could miss both it and the new one.
            await HolderRevision.DeleteAsync(_tier.Store, stored?.Revisions.SkipLast(1) ?? [], cancellationToken).ConfigureAwait(false);
            Ledger.Update(written => written with { Writers = [_writer], Published = hash, RenewedMs = now.ToUnixTimeMilliseconds() });
            return own;
        }
        finally
        {
            _turn.Release();
        }
    }

    // Records the name of the next revision. Returns the holder that it continues; null if it begins one.
    private async Task<StoredHolder?> BeginRevisionAsync(OwnHolder local, CancellationToken cancellationToken)
    {
        TierFile known = State;
        StoredHolder? stored = known.Holder is { } id ? await StoredHolder.TryReadAsync(_tier.Store, id, cancellationToken).ConfigureAwait(false) : null;
        if (stored?.Error is { } failure and not CorruptionException)
        {
            throw failure; // a corrupt holder would stop every collector, so it is replaced
        }

        if (stored is null && local.Content.Local.Count > 0)
        {
            await RequireThisTierAsync(local.Content.Local, known, cancellationToken).ConfigureAwait(false);
        }

        string? doubt = known.Holder is null ? null : DoubtOf(known, stored);
        if (doubt is null && known.Holder is { } own && known.Revision > (stored?.Revisions[^1].Number ?? 0))
        {
            await _tier.Store.DeleteAsync(ObjectNames.HolderOf(own, known.Revision) + ObjectNames.Interrupted, cancellationToken).ConfigureAwait(false);
        }

        // The write may succeed unnoticed, so either content must be recognized afterwards.
        StoredHolder? continued = doubt is null ? stored : null;
        BlockId[] writers = [.. known.Writers.Where(writer => writer != _writer).TakeLast(MaxWriters), continued?.Content.Writer ?? _writer, _writer];
        TimeSpan grace = Grace;
        TierFile next = Ledger.Update(state => state with
        {
            Address = _tier.Options.Address,
            Holder = doubt is null && state.Holder is not null ? state.Holder : _blocks.NewId(),
            Former = doubt is null ? state.Former : [.. state.Former, known.Holder!.Value],
            Revision = state.Revision + 1,
            Writers = [.. writers.Distinct()],
            Published = 0,
            RenewedMs = doubt is null ? state.RenewedMs : 0,
            Location = Location,
            Mount = grace == _tier.Options.Grace ? _identity.Value.Mount : state.Mount,
            Grace = grace,
            Upload = continued is null ? null : state.Upload, // the original may be running it, or a collector deleting it
        });
        if (doubt is not null)
        {
            TierLog.Cloned(_log, doubt, next.Holder.ToString()!, known.Holder.ToString()!);
        }

        return continued;
    }

    // Why this directory must not continue the holder; null if it may.
    private string? DoubtOf(TierFile state, StoredHolder? stored)
    {
        bool isReadable = stored is { Error: null };
        return (state.Location is null ? stored is not null && stored.Content.Owner != _tier.Options.Owner : !IsSameDirectory(state))
            ? "This data directory was copied or moved, or its machine was cloned, or renamed and rebooted."
            : stored?.Revisions[^1].Number > state.Revision || (isReadable && !state.Writers.Contains(stored!.Content.Writer))
            ? "This data directory was reverted, or a copy of it has written its holder."
            : stored is null && (state.Published != 0 || state.RenewedMs != 0)
            ? "The holder of this data directory was forgotten or lost."
            : null;
    }

    // The same inode on the same mount is the same directory. After a reboot, only the host name tells a machine from its clone.
    private bool IsSameDirectory(TierFile state) => state.Location == Location
        || (state.Mount is { Length: > 0 } && IsSameMount(state) && state.Location!.EndsWith($" {_identity.Value.Fingerprint}", StringComparison.Ordinal));

    // Release 0.4.0 recorded only the first words.
    private bool IsSameMount(TierFile state) => $"{_identity.Value.Mount} ".StartsWith($"{state.Mount} ", StringComparison.Ordinal);

    // What the stored holder lists stays listed until it is released, whether or not the data directory still has it.
    private OwnHolder Compose(HolderFile? stored)
    {
        // The claims come first, because one ends after the block's directory has been created.
        HashSet<BlockId> inUse = [.. _claims.Keys.SelectMany(claim => claim.Blocks), .. State.Upload is { } upload ? (BlockId[])[upload.Id] : []];
        FoundBlocks found = _needed.Find();
        HeldBlock[] known = [.. found.Own.Select(block => HeldBlock.Of(block, block.Tier!.Id)).Concat(stored?.Local ?? []).DistinctBy(block => block.Id)];
        (TierFile state, IReadOnlySet<BlockId> listed) = Ledger.Reconcile(known);
        inUse.UnionWith([.. found.Referenced, .. known.Where(Exists).Select(block => block.TierId)]);

        Dictionary<BlockId, UInt128?> blocks = stored?.Blocks
            .Where(block => block.Value is not null && state.Released.GetValueOrDefault(block.Key)?.Stage is null or ReleaseStage.InGrace).ToDictionary() ?? [];
        found.Own.ForEach(block => blocks[block.Tier!.Id] = block.Tier.Digest);
        foreach (BlockId id in inUse.Concat(state.Released.Where(block => block.Value.Stage == ReleaseStage.InGrace).Select(block => block.Key)))
        {
            blocks.TryAdd(id, null);
        }

        HashSet<BlockId> present = [.. found.Own.Select(block => block.Tier!.Id)];
        var content = new HolderFile(_writer, _tier.Options.Owner, _tier.Options.Role?.Node, blocks)
        {
            Grace = Grace,
            Shards = _tier.Options.Role?.Shards,
            Local = [.. known.Where(block => blocks.ContainsKey(block.TierId) && (Exists(block) || !present.Contains(block.TierId)))],
            Released = state.Released.ToDictionary(block => block.Key, block => block.Value.Successors.Count > 0),
        };
        return new OwnHolder(state.Holder ?? default, content, inUse);

        bool Exists(HeldBlock block) => listed.Contains(block.Id) || found.Directories.Contains(block.Id);
    }

    // Blocks must not be uploaded to a wrong address, or into the empty mount point of a directory.
    private async Task RequireThisTierAsync(IEnumerable<HeldBlock> blocks, TierFile known, CancellationToken cancellationToken)
    {
        // An old copy of a directory may have outlived all its blocks, and its holder.
        IEnumerable<string> signs = blocks.Select(block => ObjectNames.DirectoryOf(block.TierId));
        bool isKnown = known.Holder is not null && known.Address with { Bucket = _tier.Options.Address.Bucket } == _tier.Options.Address;
        foreach (string directory in isKnown ? signs.Prepend(ObjectNames.Holders) : signs)
        {
            if ((await _tier.Store.ListAsync(directory, cancellationToken).ConfigureAwait(false)).Count > 0)
            {
                return;
            }
        }

        // If it has lost its file TIER too, only the holder that it once wrote shows the right address.
        IReadOnlyList<StoredHolder> holders = known.Holder is null ? await StoredHolder.ReadAllAsync(_tier.Store, cancellationToken).ConfigureAwait(false) : [];
        if (!holders.Any(holder => holder.Error is null && holder.Content.Owner == _tier.Options.Owner))
        {
            throw _tier.Store.NotThisTier();
        }
    }

    private sealed class Claim(TierHolder holder, IReadOnlyCollection<BlockId> blocks) : IDisposable
    {
        public IReadOnlyCollection<BlockId> Blocks => blocks;

        public void Dispose() => holder._claims.TryRemove(this, out _);
    }
}
