using Tsdb.Model.Files;
using Tsdb.Storage.Files;

namespace Tsdb.Cluster.Following;

/// <summary>The part of a <see cref="DiskReserve"/> on one volume. Safe for concurrent use.</summary>
/// <remarks>
/// The disk counts as full while some space is still free. Other programs can take that too, so a preallocated file holds more, and shrinks by one slice
/// whenever nothing is left.
/// </remarks>
/// <param name="files">The file system.</param>
/// <param name="directory">The directory of the file.</param>
internal sealed class VolumeReserve(IFileSystem files, string directory)
{
    private const long MaxHeadroomBytes = 64 << 20;
    private const long MaxFileBytes = 16 << 20;
    private const int Slices = 16;

    private readonly string _path = Path.Combine(directory, DataDirectory.ReserveName);
    private readonly Lock _gate = new(); // held while the file changes
    private long _fileBytes; // its full size
    private bool _isWhole;
    private volatile Reading _last = new(IsFull: false, IsHalfSpent: false, SpareBytes: null);

    /// <summary>The result of the last check.</summary>
    public Reading Last => _last;

    /// <summary>Frees a slice. Returns false if none is left.</summary>
    /// <exception cref="IOException">The disk has failed.</exception>
    public bool TryRelease()
    {
        lock (_gate)
        {
            using IWritableFile? file = _fileBytes > 0 && files.FileExists(_path) ? files.OpenForWriting(_path) : null;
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

    /// <summary>Checks the free space, and adjusts the file.</summary>
    /// <param name="releases">False to free slices only on request.</param>
    /// <param name="isBlocked">True if a write waits for space.</param>
    public void Poll(bool releases, bool isBlocked)
    {
        _gate.Enter();
        try
        {
            if (files.SpaceOf(directory) is (long freeBytes, > 0 and long totalBytes))
            {
                Adjust(freeBytes, totalBytes, releases, isBlocked);
            }
        }
        catch (IOException failure)
        {
            _last = _last with { IsFull = _last.IsFull || files.IsDiskFull(failure) }; // the storage reports other failures
        }
        finally
        {
            _gate.Exit();
        }
    }

    private void Adjust(long freeBytes, long totalBytes, bool releases, bool isBlocked)
    {
        long headroomBytes = Math.Min(MaxHeadroomBytes, totalBytes / 32);
        _fileBytes = Math.Min(MaxFileBytes, totalBytes / 16);
        long resumeBytes = (2 * headroomBytes) + (_isWhole ? 0 : _fileBytes); // more than what stops samples, so that the state does not flap
        _last = _last with { SpareBytes = freeBytes - resumeBytes, IsFull = _last.IsFull || freeBytes < headroomBytes };
        if (releases && (freeBytes < _fileBytes / Slices / 2 || isBlocked))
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

        using IWritableFile file = files.FileExists(_path) ? files.OpenForWriting(_path) : files.CreateFile(_path);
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
