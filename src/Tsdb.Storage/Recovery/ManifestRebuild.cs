using System.Globalization;
using Tsdb.Model.Files;
using Tsdb.Storage.Blocks;
using Tsdb.Storage.Blocks.Format;
using Tsdb.Storage.Files;
using Tsdb.Storage.Manifests;
using Tsdb.Storage.Records;
using Tsdb.Storage.Schema;
using Tsdb.Storage.Wal.Format;

namespace Tsdb.Storage.Recovery;

/// <summary>
/// Reconstructs the live state of a data directory with a partly unreadable MANIFEST, from the readable edits, the blocks and the WALs. Single use.
/// </summary>
/// <remarks>
/// An extra block or WAL segment is harmless, because it only duplicates samples. The exception is compaction inputs, which would bring back deleted or expired
/// samples, so a compacted block lists its inputs. They are deleted only after the compaction commits: while all inputs exist, the output may be incomplete and
/// the inputs are live; once one is gone, the outputs are live.
/// </remarks>
/// <param name="files">The file system.</param>
/// <param name="directory">The data directory, locked by the caller.</param>
internal sealed class ManifestRebuild(IFileSystem files, DataDirectory directory)
{
    private const int ShardDigits = 4;

    private readonly HashSet<BlockId> _added = []; // by an edit, and not removed by another
    private readonly HashSet<BlockId> _removed = [];
    private readonly HashSet<BlockId> _unknown = []; // removed or present on disk, but not added by any readable edit
    private readonly UnreadEdits _unread = new();
    private ManifestState _state = ManifestState.Empty; // without blocks

    /// <summary>Returns true if a directory contains blocks or WAL segments, or a WAL directory with an inventory.</summary>
    public static bool HasData(IFileSystem files, DataDirectory directory) => BlockDirectories.List(files, directory).Any() || LogsOf(files, directory).Any()
        || (files.DirectoryExists(directory.WalOf(0)) && files.FileExists(Path.Combine(directory.Path, InventoryFiles.Name)));

    /// <summary>Blocks that an edit added but that do not exist, most likely because a lost edit removed them.</summary>
    public IReadOnlyList<BlockId> Gone { get; private set; } = [];

    /// <summary>Reconstructs the state.</summary>
    /// <param name="bytes">The remaining bytes of the MANIFEST.</param>
    /// <returns>A single edit with the complete state.</returns>
    public ManifestEdit Run(ReadOnlySpan<byte> bytes)
    {
        ReadEdits(bytes);
        AddLogs();
        Dictionary<BlockId, BlockMeta?> blocks =
            BlockDirectories.List(files, directory).Where(id => !_removed.Contains(id)).ToDictionary(id => id, TryReadMeta);
        BlockMeta[] known = [.. blocks.Values.OfType<BlockMeta>()];
        BlockMeta[] unfinished = [.. known.Where(block => !IsComplete(block))];
        BlockId[] replaced = [.. known.Except(unfinished).SelectMany(block => block.Replaces)];
        BlockId[] missing = [.. _added.Except(blocks.Keys).Except(replaced).Where(id => !_unread.Mentions(id)).Order()];
        _unknown.UnionWith(blocks.Keys.Except(_added));
        bool areEditsMissing = _unknown.Any(id => !_unread.Mentions(id));
        Gone = areEditsMissing ? missing : [];
        return _state.ToEdit() with
        {
            // A missing block that no lost edit can have removed is data loss. Keep it listed, so that queries for its samples report it.
            Added = [.. blocks.Keys.Except(replaced).Except(unfinished.Select(block => block.Id)).Concat(areEditsMissing ? [] : missing).Order()],
            LastSequence = known.Select(block => block.MaxSequence).Append(_state.LastSequence).Max(),
            Version = VersionOf(bytes),
        };
    }

    // Flushed segments that are replayed again may have series outside the shard of their row. Recovery looks for those only below that version.
    private ManifestVersion VersionOf(ReadOnlySpan<byte> bytes) => ManifestFile.ReadVersion(bytes, directory.Path) switch
    {
        ManifestVersion.Rows => ManifestVersion.TypedValues,
        { } version => version,
        null => files.FileExists(Path.Combine(directory.Path, SchemaFile.Name)) ? ManifestVersion.TypedValues : ManifestVersion.First,
    };

    private void ReadEdits(ReadOnlySpan<byte> bytes)
    {
        int from = Math.Min(bytes.Length, RecordFormat.HeaderBytes);
        while (RecordFormat.FindRecord(bytes, from) is { } offset && RecordFormat.TryGetPayload(bytes, offset, out ReadOnlySpan<byte> payload))
        {
            _unread.Add(bytes[from..offset]);
            from = offset + RecordFormat.RecordHeaderBytes + payload.Length;
            if (ManifestRecord.TryDecode(payload, out ManifestEdit? edit))
            {
                _state = _state.With(edit with { Added = [], Removed = [] });
                _unknown.UnionWith(edit.Removed.Except(_added));
                _added.UnionWith(edit.Added);
                _added.ExceptWith(edit.Removed);
                _removed.UnionWith(edit.Removed);
            }
        }

        _unread.Add(bytes[from..]);
    }

    // Replay each WAL from its oldest existing segment: unneeded segments were deleted, or were about to be.
    private void AddLogs()
    {
        ShardEdit[] logs =
            [.. LogsOf(files, directory).Select(shard => new ShardEdit(shard, WalSegmentName.List(files, directory.WalOf(shard))[0], NextSlot: 0))];
        int shardCount = Math.Max(_state.ShardCount, logs.Length == 0 ? 0 : logs[^1].Shard + 1);
        _state = _state.With(new ManifestEdit { ShardCount = shardCount, Shards = logs });
    }

    private bool IsComplete(BlockMeta block) =>
        block.Replaces.Count == 0 || _added.Contains(block.Id) || block.Replaces.Any(input => !BlockDirectories.Exists(files, directory, input));

    private BlockMeta? TryReadMeta(BlockId id) => BlockMetaFile.TryRead(files, Path.Combine(directory.Blocks, id.ToString(), BlockNames.Meta));

    private static IEnumerable<int> LogsOf(IFileSystem files, DataDirectory directory)
    {
        foreach (string name in files.DirectoryExists(directory.Wal) ? files.List(directory.Wal) : [])
        {
            if (name.Length == ShardDigits && int.TryParse(name, NumberStyles.None, CultureInfo.InvariantCulture, out int shard)
                && WalSegmentName.List(files, directory.WalOf(shard)).Count > 0)
            {
                yield return shard;
            }
        }
    }
}
