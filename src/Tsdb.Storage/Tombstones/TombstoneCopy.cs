using System.Collections.Immutable;
using Tsdb.Model.Errors;
using Tsdb.Model.Files;
using Tsdb.Model.Samples;
using Tsdb.Storage.Records;

namespace Tsdb.Storage.Tombstones;

/// <summary>One of the two redundant tombstone files. Not thread-safe.</summary>
internal sealed class TombstoneCopy : IDisposable
{
    private const int MinRewriteBytes = 64 << 10;

    private readonly RecordLog _log;
    private ulong _recorded; // the last tombstone that is in the file

    /// <summary>Reads the file if it exists. Call <see cref="Continue"/> next.</summary>
    /// <exception cref="DataFolderException">The file has a newer format version.</exception>
    public TombstoneCopy(IFileSystem files, string directory, string name)
    {
        _log = new RecordLog(files, directory, name, MinRewriteBytes, ReservedFile.MinBytes);
        Content = _log.TryReadAll() is { } bytes ? TombstoneFile.Decode(bytes, _log.FilePath) : null;
    }

    public string FilePath => _log.FilePath;

    /// <summary>The contents read; null if the file did not exist.</summary>
    public TombstoneFileContent? Content { get; }

    /// <summary>The number of bytes truncated from the end of the file.</summary>
    public long TornBytes => _log.TornBytes;

    /// <summary>
    /// Opens the file for appending, first rewriting it unless it contains exactly these tombstones. A failed rewrite is retried with the next tombstone.
    /// </summary>
    public void Continue(ImmutableArray<Tombstone> all)
    {
        _recorded = all.IsEmpty ? 0 : all[^1].Sequence.Value;
        if (Content is { Error: null } content && content.Tombstones.Count == all.Length)
        {
            _log.OpenForAppend(content.LengthBytes, contentBytes: content.LengthBytes);
            return;
        }

        byte[] bytes = TombstoneFile.Encode(all);
        _log.Reserve(bytes.Length);
        if (all.IsEmpty && Content is null)
        {
            return; // the file is created with the first tombstone
        }

        try
        {
            _log.Rewrite(bytes);
        }
        catch (IOException)
        {
            // The other file has all tombstones, and the next write repairs this one.
        }
    }

    /// <summary>Durably writes the tombstones that the file lacks.</summary>
    /// <exception cref="IOException">The disk write failed; the next call retries.</exception>
    public void Write(ImmutableArray<Tombstone> all)
    {
        Tombstone[] unrecorded = Tombstone.After(all, new SequenceNumber(_recorded));
        if (unrecorded.Length == 0)
        {
            return;
        }

        bool needsHeader = TombstoneFile.HavePlacement(unrecorded) && !TombstoneFile.HavePlacement(all.Take(all.Length - unrecorded.Length));
        if (needsHeader || _log.NeedsRewrite || !_log.TryAppend(TombstoneFile.EncodeRecords(unrecorded, _log.LengthBytes)))
        {
            _log.Rewrite(TombstoneFile.Encode(all));
        }

        _recorded = unrecorded[^1].Sequence.Value;
    }

    /// <summary>Rewrites the file with only the given tombstones.</summary>
    /// <exception cref="IOException">The disk write failed; the file is unchanged.</exception>
    public void Keep(ImmutableArray<Tombstone> kept) => _log.Rewrite(TombstoneFile.Encode(kept), isNeeded: false);

    /// <summary>Closes the file. All writes are already durable.</summary>
    public void Dispose() => _log.Dispose();
}
