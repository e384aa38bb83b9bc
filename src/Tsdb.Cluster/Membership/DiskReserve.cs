using Tsdb.Cluster.Security;
using Tsdb.Model.Files;

namespace Tsdb.Cluster.Membership;

/// <summary>Keeps room on a member's disk for what frees space: elections, restarts, deletions and their replication. Safe for concurrent use.</summary>
/// <remarks>
/// The disk counts as full while some space is still free. Other programs can take that too, so a preallocated file holds more, and shrinks by one slice
/// whenever nothing is left.
/// </remarks>
internal sealed class DiskReserve : IAsyncDisposable
{
    private const long MaxHeadroomBytes = 64 << 20;
    private const long MaxFileBytes = 16 << 20;
    private const int Slices = 16;
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(250);

    private readonly IFileSystem _files;
    private readonly string _directory;
    private readonly string _path;
    private readonly ITimer _timer;
    private readonly Lock _gate = new(); // held while the file changes
    private long _fileBytes; // its full size
    private bool _isWhole;
    private volatile Reading _last = new(IsFull: false, IsHalfSpent: false, SpareBytes: null);

    /// <summary>Makes room for the start, and keeps watching.</summary>
    public DiskReserve(ClusterDirectory folder, IFileSystem files, TimeProvider time)
    {
        (_files, _directory, _path) = (files, folder.Path, folder.PathOf("disk.reserve"));
        Poll();
        _timer = time.CreateTimer(_ => Poll(), null, Interval, Interval);
    }

    /// <summary>The result of the last check.</summary>
    public Reading Last => _last;

    /// <summary>Returns true while the WAL waits for space. The free space does not show an exhausted quota.</summary>
    public Func<bool> IsWalBlocked { private get; set; } = () => false;

    /// <summary>Frees a slice. Returns false if none is left.</summary>
    /// <exception cref="IOException">The disk has failed.</exception>
    public bool TryRelease()
    {
        lock (_gate)
        {
            using IWritableFile? file = _fileBytes > 0 && _files.FileExists(_path) ? _files.OpenForWriting(_path) : null;
            if (file is not { LengthBytes: > 0 })
            {
                return false;
            }

            file.SetLength(Math.Max(0, file.LengthBytes - (_fileBytes / Slices)));
            (_isWhole, _last) = (false, _last with { IsFull = true, IsHalfSpent = 2 * file.LengthBytes < _fileBytes });
            file.Sync(); // a journaling file system reuses the space only then
            return true;
        }
    }

    /// <inheritdoc/>
    public ValueTask DisposeAsync() => _timer.DisposeAsync();

    private void Poll()
    {
        if (!_gate.TryEnter()) // a stalled disk must not collect threads
        {
            return;
        }

        try
        {
            if (_files.SpaceOf(_directory) is (long freeBytes, > 0 and long totalBytes))
            {
                Adjust(freeBytes, totalBytes);
            }
        }
        catch (IOException failure)
        {
            _last = _last with { IsFull = _last.IsFull || _files.IsDiskFull(failure) }; // the storage reports other failures
        }
        finally
        {
            _gate.Exit();
        }
    }

    private void Adjust(long freeBytes, long totalBytes)
    {
        long headroomBytes = Math.Min(MaxHeadroomBytes, totalBytes / 32);
        _fileBytes = Math.Min(MaxFileBytes, totalBytes / 16);
        long resumeBytes = (2 * headroomBytes) + (_isWhole ? 0 : _fileBytes); // more than what stops samples, so that the state does not flap
        _last = _last with { SpareBytes = freeBytes - resumeBytes, IsFull = _last.IsFull || freeBytes < headroomBytes };
        if (freeBytes < _fileBytes / Slices / 2 || IsWalBlocked())
        {
            TryRelease();
        }
        else if (freeBytes >= resumeBytes)
        {
            Refill();
            _last = _last with { IsFull = false, IsHalfSpent = false };
        }
    }

    private void Refill()
    {
        if (_isWhole)
        {
            return;
        }

        using IWritableFile file = _files.FileExists(_path) ? _files.OpenForWriting(_path) : _files.CreateFile(_path);
        long lengthBytes = file.LengthBytes;
        try
        {
            file.Reserve(_fileBytes);
            _isWhole = true;
        }
        catch (IOException)
        {
            file.SetLength(lengthBytes); // a failed allocation keeps what it got
            throw;
        }
    }

    /// <summary>The state of the disk.</summary>
    /// <param name="IsFull">True if it has no room for samples.</param>
    /// <param name="IsHalfSpent">True if less than half of the file is left.</param>
    /// <param name="SpareBytes">The space that can be used without approaching that; null if it is unknown.</param>
    internal sealed record Reading(bool IsFull, bool IsHalfSpent, long? SpareBytes);
}
