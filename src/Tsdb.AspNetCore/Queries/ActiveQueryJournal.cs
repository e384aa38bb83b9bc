using Tsdb.Model.Files;
using Tsdb.Model.Time;
using Tsdb.Storage.StateFiles.Formats;

namespace Tsdb.AspNetCore.Queries;

/// <summary>
/// Records running queries in a file, so that those interrupted by a crash can be logged at the next startup. Safe for concurrent use; dispose it before
/// releasing the data directory.
/// </summary>
/// <remarks>
/// Never fsynced: writes survive a process crash, and a query cannot cause a power loss. A failed write loses the entry but does not fail the query.
/// </remarks>
internal sealed class ActiveQueryJournal : IDisposable
{
    private readonly Lock _gate = new();
    private readonly IWritableFile _file; // guarded by _gate
    private readonly Stack<int> _freeSlots; // guarded by _gate
    private readonly byte[] _slot = new byte[ActiveQueryFile.SlotBytes]; // guarded by _gate
    private bool _isClosed; // guarded by _gate

    private ActiveQueryJournal(IWritableFile file, int slots)
    {
        _file = file;
        _freeSlots = new Stack<int>(Enumerable.Range(0, slots).Reverse());
    }

    /// <summary>Reads the previous process's entries and recreates the file.</summary>
    /// <param name="files">The file system.</param>
    /// <param name="directory">The data directory, locked by this process.</param>
    /// <param name="slots">The maximum number of concurrent queries.</param>
    /// <param name="abandoned">The queries that were running when the previous process ended.</param>
    /// <exception cref="IOException">The file cannot be read or created.</exception>
    public static ActiveQueryJournal Open(IFileSystem files, string directory, int slots, out IReadOnlyList<AbandonedQuery> abandoned)
    {
        string path = Path.Combine(directory, ActiveQueryFile.Name);
        abandoned = files.FileExists(path) ? Read(files, path) : [];
        files.DeleteFile(path);
        IWritableFile file = files.CreateFile(path);
        file.Write(0, ActiveQueryFile.EncodeHeader());
        file.SetLength(ActiveQueryFile.OffsetOf(slots));
        return new ActiveQueryJournal(file, slots);
    }

    /// <summary>Records the start of a query.</summary>
    /// <returns>Its slot, for <see cref="Leave"/>; -1 if it could not be recorded.</returns>
    public int Enter(RunningQuery query)
    {
        lock (_gate)
        {
            if (_isClosed || !_freeSlots.TryPop(out int slot))
            {
                return -1;
            }

            var entry = new AbandonedQuery(query.Description.Text, query.Description.Client, Timestamps.FromDateTimeOffset(query.Admitted));
            return TryWrite(slot, _slot.AsSpan(0, ActiveQueryFile.Encode(entry, _slot))) ? slot : -1;
        }
    }

    /// <summary>Clears the slot of a finished query.</summary>
    public void Leave(int slot)
    {
        lock (_gate)
        {
            if (slot >= 0 && !_isClosed && TryWrite(slot, stackalloc byte[8]))
            {
                _freeSlots.Push(slot);
            }
        }
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        lock (_gate)
        {
            _isClosed = true;
            _file.Dispose();
        }
    }

    private static List<AbandonedQuery> Read(IFileSystem files, string path)
    {
        var found = new List<AbandonedQuery>();
        ReadOnlySpan<byte> bytes = files.ReadWhole(path);
        if (!ActiveQueryFile.IsHeader(bytes[..Math.Min(bytes.Length, ActiveQueryFile.HeaderBytes)]))
        {
            return found;
        }

        for (int slot = 0; ActiveQueryFile.OffsetOf(slot) < bytes.Length; slot++)
        {
            ReadOnlySpan<byte> entry = bytes[(int)ActiveQueryFile.OffsetOf(slot)..];
            if (ActiveQueryFile.TryDecode(entry[..Math.Min(entry.Length, ActiveQueryFile.SlotBytes)], out AbandonedQuery query))
            {
                found.Add(query);
            }
        }

        return found;
    }

    private bool TryWrite(int slot, ReadOnlySpan<byte> bytes)
    {
        try
        {
            _file.Write(ActiveQueryFile.OffsetOf(slot), bytes);
            return true;
        }
        catch (IOException)
        {
            return false; // the slot's content is now undefined, so it is not reused
        }
    }
}
