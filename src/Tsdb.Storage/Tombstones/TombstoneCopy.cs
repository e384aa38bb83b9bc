using System.Collections.Immutable;
using Tsdb.Model.Errors;
using Tsdb.Model.Files;
using Tsdb.Storage.Records;

namespace Tsdb.Storage.Tombstones;

/// <summary>One of the two files that hold all tombstones. Not thread-safe: one caller at a time.</summary>
internal sealed class TombstoneCopy : IDisposable
{
    private const int MinRewriteBytes = 64 << 10;

    private readonly RecordLog _log;
    private ulong _recorded; // the last tombstone that is in the file
    private uint _version; // in the file's header

    /// <summary>Reads a file, if there is one; <see cref="Continue"/> has to follow.</summary>
    /// <exception cref="DataFolderException">It is of a newer version.</exception>
    public TombstoneCopy(IFileSystem files, string folder, string name)
    {
        _log = new RecordLog(files, folder, name, MinRewriteBytes, ReservedFile.LeastBytes);
        Content = _log.TryReadAll() is { } bytes ? TombstoneFile.Decode(bytes, _log.FilePath) : null;
    }

    /// <summary>The file's path.</summary>
    public string FilePath => _log.FilePath;

    /// <summary>What was read; null when there was no file.</summary>
    public TombstoneFileContent? Content { get; }

    /// <summary>Bytes at the end of the file that were cut off.</summary>
    public long TornBytes => _log.TornBytes;

    /// <summary>
    /// Opens the file to be appended to, after it was written anew if it does not hold just these tombstones. A disk that refuses that now is asked again
    /// with the next one.
    /// </summary>
    public void Continue(ImmutableArray<Tombstone> all)
    {
        _recorded = all.IsEmpty ? 0 : all[^1].Sequence.Value;
        if (Content is { Damage: null } content && content.Tombstones.Count == all.Length)
        {
            _version = content.Version;
            _log.Continue(content.LengthBytes, contentBytes: content.LengthBytes);
            return;
        }

        byte[] bytes = TombstoneFile.Encode(all);
        _log.Reserve(bytes.Length);
        if (all.IsEmpty && Content is null)
        {
            return; // it is created with the first one
        }

        try
        {
            _log.Rewrite(bytes);
            _version = TombstoneFile.VersionFor(all);
        }
        catch (IOException)
        {
            // The other file has them all, and so has this one after the next write.
        }
    }

    /// <summary>Returns when the file holds all tombstones.</summary>
    /// <exception cref="IOException">The disk refuses; the next call tries again.</exception>
    public void Write(ImmutableArray<Tombstone> all)
    {
        Tombstone[] unrecorded = [.. all.SkipWhile(tombstone => tombstone.Sequence.Value <= _recorded)];
        if (unrecorded.Length == 0)
        {
            return;
        }

        // Under a header of version 1, an older release would cut a record with a shard set off as torn, and the deleted samples would be back.
        if (_log.NeedsRewrite || TombstoneFile.VersionFor(unrecorded) > _version
            || !_log.TryAppend(TombstoneFile.EncodeRecords(unrecorded, _log.LengthBytes)))
        {
            _log.Rewrite(TombstoneFile.Encode(all));
            _version = TombstoneFile.VersionFor(all);
        }

        _recorded = unrecorded[^1].Sequence.Value;
    }

    /// <summary>Leaves only some tombstones in the file.</summary>
    /// <exception cref="IOException">The disk refuses; the file is as before.</exception>
    public void Keep(ImmutableArray<Tombstone> kept)
    {
        _log.Rewrite(TombstoneFile.Encode(kept), isNeeded: false);
        _version = TombstoneFile.VersionFor(kept);
    }

    /// <summary>Closes the file; everything written is on disk already.</summary>
    public void Dispose() => _log.Dispose();
}
