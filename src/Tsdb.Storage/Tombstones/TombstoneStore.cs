using System.Collections.Immutable;
using Tsdb.Model.Errors;
using Tsdb.Model.Files;
using Tsdb.Model.Samples;

namespace Tsdb.Storage.Tombstones;

/// <summary>The tombstones that blocks or the WAL still need, in memory and in the files TOMBSTONES and TOMBSTONES.copy. Thread-safe.</summary>
/// <remarks>
/// Like a write, a deletion takes effect in memory and is persisted afterward. Until then, no file that omits the deleted samples may become live: call
/// <see cref="Record"/> before committing a block to the MANIFEST or publishing a checkpoint.
/// </remarks>
internal sealed class TombstoneStore : IDisposable
{
    private readonly Lock _gate = new();     // serializes updates of the list; acquired after _fileGate, never before
    private readonly Lock _fileGate = new(); // guards the files
    private readonly TombstoneFiles _files;
    private Snapshot _all; // replaced atomically
    private ulong _recorded; // the last deletion that is on disk; written under _fileGate

    private TombstoneStore(TombstoneFiles files)
    {
        _files = files;
        _all = new Snapshot(files.All);
        _recorded = Last.Value;
    }

    /// <summary>The tombstones in sequence order.</summary>
    public ImmutableArray<Tombstone> All => Volatile.Read(ref _all).Tombstones;

    /// <summary>The last deletion that is still needed; 0 when there is none.</summary>
    public SequenceNumber Last => All is { IsEmpty: false } all ? all[^1].Sequence : default;

    /// <summary>The size of a torn write at the end of the files. That deletion was never acknowledged.</summary>
    public long TornBytes => _files.TornBytes;

    /// <summary>The corruptions that were repaired from the other file at startup.</summary>
    public IReadOnlyList<CorruptionException> Corruptions => _files.Corruptions;

    /// <summary>Opens the store. The caller must hold the data directory lock.</summary>
    /// <exception cref="CorruptionException">Both files are corrupt, so a deletion may be missing.</exception>
    /// <exception cref="DataFolderException">A file has a newer format version.</exception>
    public static TombstoneStore Open(IFileSystem files, string directory) => new(TombstoneFiles.Open(files, directory));

    /// <summary>Makes tombstones take effect on blocks. Their sequence numbers must exceed all earlier ones.</summary>
    public void Add(IEnumerable<Tombstone> added)
    {
        lock (_gate)
        {
            Volatile.Write(ref _all, new Snapshot([.. All, .. added]));
        }
    }

    /// <summary>Persists all tombstones added so far.</summary>
    /// <exception cref="IOException">The disk write failed; the next call retries.</exception>
    public void Record()
    {
        if (Last.Value <= Volatile.Read(ref _recorded))
        {
            return;
        }

        lock (_fileGate)
        {
            Write(All);
        }
    }

    /// <summary>Removes obsolete tombstones.</summary>
    /// <exception cref="IOException">The disk write failed; none was removed.</exception>
    public void Remove(IReadOnlyCollection<Tombstone> obsolete)
    {
        HashSet<Tombstone> removed = [.. obsolete];
        lock (_fileGate)
        {
            ImmutableArray<Tombstone> all = All;
            Write(all);
            _files.Keep(all.RemoveAll(removed.Contains));
            lock (_gate)
            {
                Volatile.Write(ref _all, new Snapshot(All.RemoveAll(removed.Contains))); // keeps those added concurrently
            }
        }
    }

    /// <summary>Closes the files.</summary>
    public void Dispose() => _files.Dispose();

    private void Write(ImmutableArray<Tombstone> all)
    {
        _files.Write(all);
        Volatile.Write(ref _recorded, all.IsEmpty ? 0 : all[^1].Sequence.Value);
    }

    // A reference type, so that it is replaced atomically.
    private sealed record Snapshot(ImmutableArray<Tombstone> Tombstones);
}
