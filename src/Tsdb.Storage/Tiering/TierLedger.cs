using System.Collections.Immutable;
using Microsoft.Extensions.Logging;
using Tsdb.Model.Errors;
using Tsdb.Model.Files;
using Tsdb.Storage.Blocks.Format;
using Tsdb.Storage.Files;
using Tsdb.Storage.Manifests;
using Tsdb.Storage.Records;
using Tsdb.Storage.Telemetry;
using Tsdb.Storage.Tiering.Store;

namespace Tsdb.Storage.Tiering;

/// <summary>Keeps the file TIER, which records the blocks that a data directory has released. Makes no request. Safe for concurrent use.</summary>
internal sealed class TierLedger
{
    private readonly IFileSystem _files;
    private readonly DataDirectory _directory;
    private readonly ManifestKeeper? _manifest;
    private readonly Lock _gate = new(); // taken after that of the MANIFEST
    private volatile TierFile _state;
    private TierFile _saved;

    /// <summary>Reads the file of a data directory, whose lock the caller holds.</summary>
    /// <param name="files">The file system.</param>
    /// <param name="directory">The data directory.</param>
    /// <param name="address">Its tier.</param>
    /// <param name="manifest">Reports the releases; null during a restore.</param>
    /// <param name="log">Logs a corrupt file.</param>
    /// <exception cref="DataFolderException">The file has a newer version.</exception>
    public TierLedger(IFileSystem files, DataDirectory directory, TierAddress address, ManifestKeeper? manifest, ILogger log)
    {
        (_files, _directory, _manifest, _state) = (files, directory, manifest, new TierFile(address));
        try
        {
            _state = TierFile.TryRead(files, directory) ?? _state;
        }
        catch (CorruptionException corruption)
        {
            TierLog.HolderLost(log, corruption.Message);
        }

        _saved = _state;
        manifest?.OnReplacing = Record;
    }

    public TierFile State => _state;

    /// <summary>Changes the state, and saves it.</summary>
    /// <exception cref="IOException">The disk failed. The change applies nevertheless, and is saved with the next one.</exception>
    public TierFile Update(Func<TierFile, TierFile> change)
    {
        lock (_gate)
        {
            TierFile state = _state = change(_state);
            if (state != _saved)
            {
                _files.ReplaceListed(_directory.TierFile, state.Encode());
                _saved = state;
            }

            return state;
        }
    }

    /// <summary>Changes or, with null, removes the release of each block.</summary>
    /// <inheritdoc cref="Update" path="/exception"/>
    public TierFile UpdateReleases(Func<BlockId, BlockRelease, BlockRelease?> change) => Update(state => WithEach(state, change));

    /// <summary>Cancels the release of each block that is live after all, or whose successor has left the MANIFEST without a release of its own.</summary>
    /// <param name="known">The tiered blocks that may be live.</param>
    /// <returns>The state and the local ids in the MANIFEST, at one instant.</returns>
    public (TierFile State, IReadOnlySet<BlockId> Listed) Reconcile(IEnumerable<HeldBlock> known) => _manifest?.WhileUnchanged(manifest =>
    {
        HashSet<BlockId> live = [.. known.Where(block => manifest.Blocks.Contains(block.Id)).Select(block => block.TierId)];
        return (UpdateReleases((id, release) => live.Contains(id) || !manifest.Blocks.IsSupersetOf(release.Successors) ? null : release), manifest.Blocks);
    }) ?? (_state, ImmutableSortedSet<BlockId>.Empty);

    private static TierFile WithEach(TierFile state, Func<BlockId, BlockRelease, BlockRelease?> change) => state with
    {
        Released = state.Released.Aggregate(
            state.Released, (all, known) => change(known.Key, known.Value) is { } changed ? all.SetItem(known.Key, changed) : all.Remove(known.Key)),
    };

    private static TierFile After(BlockReplacement replacement, TierFile state)
    {
        BlockMeta[] local = [.. replacement.Added.Where(block => block.Tier is null)];
        state = WithEach(state, (_, release) => release.Successors.Any(replacement.Removed.Contains)
            ? release with { Successors = [.. release.Successors.Except(replacement.Removed), .. local.Select(block => block.Id)] }
            : release);
        foreach (BlockMeta block in replacement.Released)
        {
            if ((block.Tier?.Id ?? (state.Upload?.Block == block.Id ? state.Upload?.Id : null)) is { } id)
            {
                BlockId[] successors = [.. local.Where(added => added.Range.Overlaps(block.Range)).Select(added => added.Id)];
                state = state.WithReleased([id], new BlockRelease { Successors = successors });
            }
        }

        return state;
    }

    // Precedes the commit, after which nothing would show why the blocks are gone.
    private void Record(BlockReplacement replacement)
    {
        try
        {
            Update(state => After(replacement, state));
        }
        catch (IOException)
        {
            // Retention must be able to free a full disk. After a crash before the next save, the blocks are kept and reported.
        }
    }
}
