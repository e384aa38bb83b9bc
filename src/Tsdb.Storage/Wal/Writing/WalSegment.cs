using System.Buffers;
using Tsdb.Model.Files;
using Tsdb.Storage.Wal.Format;

namespace Tsdb.Storage.Wal.Writing;

/// <summary>The segment being written. Used only by the thread that has the queue's turn.</summary>
/// <remarks>
/// Unsynced bytes are also kept in memory. Some file systems (NFS) report a full disk only at fsync, after dropping the data, and a second fsync would succeed.
/// So all unsynced bytes are rewritten after a failed fsync.
/// </remarks>
internal sealed class WalSegment : IDisposable
{
    private readonly IWritableFile _file;
    private readonly int _preallocateBytes;
    private readonly ArrayBufferWriter<byte> _unsynced = new();
    private long _allocatedBytes; // the end of the preallocated space
    private bool _isTruncated;        // truncated since the last fsync
    private bool _isInDoubt;    // an fsync failed, so the unsynced bytes may be missing from the file

    private WalSegment(IWritableFile file, in WalSegmentHeader header, int preallocateBytes)
    {
        _file = file;
        _preallocateBytes = preallocateBytes;
        _allocatedBytes = file.LengthBytes;
        Number = header.Number;
        LengthBytes = WalFormat.SegmentHeaderBytes;
        header.Write(_unsynced.GetSpan(WalFormat.SegmentHeaderBytes));
        _unsynced.Advance(WalFormat.SegmentHeaderBytes);
    }

    /// <summary>The segment's number.</summary>
    public long Number { get; }

    /// <summary>Bytes written.</summary>
    public long LengthBytes { get; private set; }

    /// <summary>Bytes known durable.</summary>
    public long SyncedBytes { get; private set; }

    /// <summary>Bytes written and not known durable, which are kept in memory.</summary>
    public int UnsyncedBytes => _unsynced.WrittenCount;

    /// <summary>True when a sync would change nothing.</summary>
    public bool IsDurable => SyncedBytes == LengthBytes && !_isTruncated;

    /// <summary>Creates a segment with its header. Its name is durable when this returns, its bytes after the first <see cref="Sync"/>.</summary>
    /// <param name="files">The file system.</param>
    /// <param name="directory">The directory of the segments.</param>
    /// <param name="header">The segment's header.</param>
    /// <param name="preallocateBytes">The preallocation step; 0 for none.</param>
    public static WalSegment Create(IFileSystem files, string directory, in WalSegmentHeader header, int preallocateBytes)
    {
        string path = WalSegmentName.PathOf(directory, header.Number);
        IWritableFile file = files.CreateFile(path);
        try
        {
            Span<byte> bytes = stackalloc byte[WalFormat.SegmentHeaderBytes];
            header.Write(bytes);
            file.Write(0, bytes);

            // After a crash the file's bytes may survive while its name does not.
            files.SyncDirectory(directory);
            return new WalSegment(file, header, preallocateBytes);
        }
        catch
        {
            // Delete the file so that a retry can create it.
            file.Dispose();
            files.DeleteFile(path);
            throw;
        }
    }

    /// <summary>Creates a segment by recycling a spare file. Its name and header are durable on return.</summary>
    /// <param name="files">The file system.</param>
    /// <param name="directory">The directory of the segments.</param>
    /// <param name="header">The segment's header, including the spare file's former number.</param>
    /// <param name="preallocateBytes">As for <see cref="Create"/>, beyond the file's end.</param>
    public static WalSegment Recycle(IFileSystem files, string directory, in WalSegmentHeader header, int preallocateBytes)
    {
        string spare = WalSegmentName.SparePathOf(directory, header.FormerNumber);
        string path = WalSegmentName.PathOf(directory, header.Number);
        try
        {
            using (IWritableFile file = files.OpenForWriting(spare))
            {
                Span<byte> bytes = stackalloc byte[WalFormat.SegmentHeaderBytes];
                header.Write(bytes);
                file.Write(0, bytes);

                // Fsync before renaming, so that a segment file never has another segment's header.
                file.Sync();
            }

            files.Rename(spare, path);
            files.SyncDirectory(directory);
            return new WalSegment(files.OpenForWriting(path), header, preallocateBytes);
        }
        catch
        {
            // Delete both so that a retry can create the segment.
            files.DeleteFile(spare);
            files.DeleteFile(path);
            throw;
        }
    }

    /// <summary>Appends bytes. On failure the length is unchanged, and the same bytes may be retried.</summary>
    public void Append(ReadOnlySpan<byte> bytes)
    {
        if (LengthBytes + bytes.Length > _allocatedBytes && _preallocateBytes > 0)
        {
            Preallocate(LengthBytes + bytes.Length);
        }

        _file.Write(LengthBytes, bytes);
        _unsynced.Write(bytes);
        LengthBytes += bytes.Length;
    }

    /// <summary>Truncates unused preallocated space. Not durable until the next fsync.</summary>
    public void Truncate()
    {
        if (_file.LengthBytes > LengthBytes)
        {
            _file.SetLength(LengthBytes);
            _allocatedBytes = LengthBytes;
            _isTruncated = true;
        }
    }

    /// <summary>Makes all written bytes durable. May be retried after a failure.</summary>
    public void Sync()
    {
        if (_isInDoubt)
        {
            _file.Write(SyncedBytes, _unsynced.WrittenSpan);
        }

        _isInDoubt = true;
        _file.Sync();
        _isInDoubt = false;
        _unsynced.ResetWrittenCount();
        SyncedBytes = LengthBytes;
        _isTruncated = false;
    }

    private void Preallocate(long minEndBytes)
    {
        _allocatedBytes = (minEndBytes + _preallocateBytes - 1) / _preallocateBytes * _preallocateBytes;
        try
        {
            _file.Reserve(_allocatedBytes);
        }
        catch (IOException)
        {
            // Preallocation is only an optimization; the write will report any real disk error.
        }
    }

    /// <inheritdoc/>
    public void Dispose() => _file.Dispose();
}
