using System.Collections.Concurrent;
using Microsoft.Extensions.Logging;
using Tsdb.Model.Errors;
using Tsdb.Model.Objects;
using Tsdb.Storage.Blocks;
using Tsdb.Storage.Blocks.Format;
using Tsdb.Storage.Files;
using Tsdb.Storage.Telemetry;
using Tsdb.Storage.Tiering.Store;

namespace Tsdb.Storage.Tiering;

/// <summary>Keeps the holder of a data directory up to date, which protects its blocks in the storage tier from collection. Safe for concurrent use.</summary>
/// <remarks>A block is listed before it is uploaded or adopted, and until no file of the data directory refers to it (docs/decisions/0064).</remarks>
internal sealed class TierHolder : IDisposable
{
    private const int MaxWriters = 16;

    private readonly BlockFiles _blocks;
    private readonly DataDirectory _directory;
    private readonly StorageTier _tier;
    private readonly ILogger _log;
    private readonly NeededBlocks _needed;
    private readonly BlockId _writer;
    private readonly ConcurrentDictionary<Claim, bool> _claims = [];
    private readonly SemaphoreSlim _turn = new(1, 1); // held while the holder or the file TIER is written
    private volatile TierFile _state;

    /// <summary>Reads the state of a data directory, whose lock the caller holds. Makes no request.</summary>
    /// <exception cref="DataFolderException">The file TIER has a newer version.</exception>
    public TierHolder(BlockFiles blocks, DataDirectory directory, ILogger log)
    {
        (_blocks, _directory, _tier, _log) = (blocks, directory, blocks.Tier!, log);
        (_needed, _writer) = (new NeededBlocks(blocks.Files, directory), blocks.NewId());
        _state = new TierFile(_tier.Options.Address);
        try
        {
            _state = TierFile.TryRead(blocks.Files, directory) ?? _state;
        }
        catch (CorruptionException corruption)
        {
            TierLog.HolderLost(log, corruption.Message);
        }
    }

    /// <summary>What the file TIER records.</summary>
    public TierFile State => _state;

    /// <summary>Writes the holder if what it should list has changed.</summary>
    public Task PublishAsync(CancellationToken cancellationToken) => ChangeAsync(state => state, publishes: true, cancellationToken);

    /// <summary>Writes the holder in any case. That detects a clone, and shows the store's time.</summary>
    public Task RenewAsync(CancellationToken cancellationToken) => ChangeAsync(state => state with { Published = 0 }, publishes: true, cancellationToken);

    /// <summary>Records a completed garbage collection.</summary>
    public Task RecordCollectionAsync(DateTimeOffset now, CancellationToken cancellationToken) =>
        ChangeAsync(state => state with { CollectedMs = now.ToUnixTimeMilliseconds() }, publishes: false, cancellationToken);

    /// <summary>Lists the upload of a local block, in place of any other, and returns its id in the tier. An interrupted upload keeps its id.</summary>
    public async Task<BlockId> BeginUploadAsync(BlockId block, CancellationToken cancellationToken)
    {
        await ChangeAsync(
            state => state with { Upload = state.Upload?.Block == block ? state.Upload : (block, _blocks.NewId()), Published = 0 },
            publishes: true,
            cancellationToken).ConfigureAwait(false);
        return _state.Upload!.Value.Id;
    }

    /// <summary>Forgets the upload, which is garbage unless a block refers to it.</summary>
    public Task EndUploadAsync(CancellationToken cancellationToken) => ChangeAsync(state => state with { Upload = null }, publishes: false, cancellationToken);

    /// <summary>Lists blocks that another data directory has, until the result is disposed.</summary>
    /// <returns>Null if one of them may be collected already.</returns>
    public async Task<IDisposable?> TryShareAsync(IReadOnlyCollection<BlockId> blocks, CancellationToken cancellationToken)
    {
        var claim = new Claim(this, blocks);
        _claims[claim] = true;
        try
        {
            await RenewAsync(cancellationToken).ConfigureAwait(false);

            // With another holder at this point, no collector has decided to delete a block. Without a mark, none can before it has seen this holder.
            IReadOnlyList<StoredHolder> holders = await StoredHolder.ReadAllAsync(_tier.Store, cancellationToken).ConfigureAwait(false);
            IReadOnlyList<StoredObject> marks = await _tier.Store.ListAsync(ObjectNames.Trash, cancellationToken).ConfigureAwait(false);
            if (blocks.All(block => holders.Any(holder => holder.Content.Blocks.GetValueOrDefault(block) is not null)
                && !marks.Any(mark => mark.Name == block.ToString())))
            {
                return Interlocked.Exchange(ref claim, null);
            }

            return null;
        }
        finally
        {
            claim?.Dispose();
        }
    }

    /// <inheritdoc/>
    public void Dispose() => _turn.Dispose();

    private async Task ChangeAsync(Func<TierFile, TierFile> change, bool publishes, CancellationToken cancellationToken)
    {
        await _turn.WaitAsync(cancellationToken).ConfigureAwait(false);
        try
        {
            TierFile state = change(_state);
            if (publishes)
            {
                state = await PublishAsync(state, cancellationToken).ConfigureAwait(false);
            }

            Save(state);
        }
        finally
        {
            _turn.Release();
        }
    }

    private async Task<TierFile> PublishAsync(TierFile state, CancellationToken cancellationToken)
    {
        // The claims come first, because one ends after the block's directory has been created.
        BlockId[] claimed = [.. _claims.Keys.SelectMany(claim => claim.Blocks), .. state.Upload is { } upload ? (BlockId[])[upload.Id] : []];
        Dictionary<BlockId, UInt128?> blocks = _needed.Find(out bool isComplete);
        BlockId[] referenced = [.. blocks.Keys];
        Array.ForEach(claimed, block => blocks.TryAdd(block, null));
        var holder = new HolderFile(_writer, _tier.Options.Owner, _tier.Options.Role?.Node, blocks);
        UInt128 hash = holder.ContentHash;
        if (hash == state.Published && state.Address == _tier.Options.Address)
        {
            return state;
        }

        HolderRevision[] revisions = state.Holder is { } known
            ? [.. (await HolderRevision.ListAsync(_tier.Store, cancellationToken).ConfigureAwait(false))[known]]
            : [];
        HolderRevision? last = revisions.LastOrDefault();
        HolderFile? stored = last is null ? null : await TryReadAsync(last.Name, cancellationToken).ConfigureAwait(false);
        if (stored is null && referenced.Length > 0)
        {
            await RequireAnyAsync(referenced, cancellationToken).ConfigureAwait(false);
        }

        foreach (BlockId block in isComplete || stored is null ? [] : stored.Blocks.Keys)
        {
            blocks.TryAdd(block, null);
        }

        if (state.Holder is { } own && state.Revision > (last?.Number ?? 0))
        {
            await _tier.Store.DeleteAsync(ObjectNames.HolderOf(own, state.Revision) + ObjectNames.Interrupted, cancellationToken).ConfigureAwait(false);
        }

        bool isClone = stored is not null && !state.Writers.Contains(stored.Writer);
        BlockId id = isClone ? _blocks.NewId() : state.Holder ?? _blocks.NewId();
        if (isClone)
        {
            TierLog.Cloned(_log, state.Holder.ToString()!, id.ToString());
        }

        // The write may succeed unnoticed, so either content must be recognized afterwards.
        IEnumerable<BlockId> writers = state.Writers.Where(writer => writer != _writer).TakeLast(MaxWriters).Append(stored?.Writer ?? _writer).Append(_writer);
        state = state with { Revision = Math.Max(state.Revision, last?.Number ?? 0) + 1 };
        Save(state = state with { Address = _tier.Options.Address, Holder = id, Writers = isClone ? [_writer] : [.. writers.Distinct()], Published = 0 });
        await _tier.Store.WriteAsync(ObjectNames.HolderOf(id, state.Revision), holder.Encode(), cancellationToken).ConfigureAwait(false);

        // The last revision stays, because a concurrent listing could miss both it and the new one.
        await HolderRevision.DeleteAsync(_tier.Store, isClone ? [] : revisions.SkipLast(1), cancellationToken).ConfigureAwait(false);
        return state with { Writers = [_writer], Published = hash };
    }

    // A corrupt holder would stop every collector, so it is replaced.
    private async Task<HolderFile?> TryReadAsync(string name, CancellationToken cancellationToken)
    {
        try
        {
            return await _tier.Store.TryReadAsync(name, cancellationToken).ConfigureAwait(false) is { } bytes ? HolderFile.Decode(bytes, name) : null;
        }
        catch (CorruptionException)
        {
            return null;
        }
    }

    // Blocks must not be uploaded to a wrong address, or into the empty mount point of a directory.
    private async Task RequireAnyAsync(BlockId[] referenced, CancellationToken cancellationToken)
    {
        foreach (BlockId block in referenced)
        {
            if ((await _tier.Store.ListAsync(ObjectNames.DirectoryOf(block), cancellationToken).ConfigureAwait(false)).Count > 0)
            {
                return;
            }
        }

        throw _tier.Store.NotThisTier();
    }

    private void Save(TierFile state)
    {
        if (state != _state)
        {
            _blocks.Files.Replace(_directory.TierFile, state.Encode());
            _state = state;
        }
    }

    private sealed class Claim(TierHolder holder, IReadOnlyCollection<BlockId> blocks) : IDisposable
    {
        public IReadOnlyCollection<BlockId> Blocks => blocks;

        public void Dispose() => holder._claims.TryRemove(this, out _);
    }
}
