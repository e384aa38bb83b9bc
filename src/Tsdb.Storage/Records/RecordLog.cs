using Tsdb.Model.Files;

namespace Tsdb.Storage.Records;

/// <summary>A small append-only record file in a data directory that is periodically rewritten. Not thread-safe.</summary>
/// <remarks>
/// Writes are durable on return. A rewrite goes to a temporary file that is then renamed. After a failed append the file's tail is unknown, so the next write
/// must be a rewrite.
/// <para>
/// On a full disk, the rewrite uses reserved space (<see cref="ReservedFile"/>). The unused remainder follows the records as zeros and receives later appends.
/// </para>
/// </remarks>
/// <param name="files">The file system.</param>
/// <param name="directory">The data directory, whose lock the caller holds.</param>
/// <param name="name">The file's name.</param>
/// <param name="minRewriteBytes">A smaller file is never rewritten just to drop obsolete records.</param>
/// <param name="reservedBytes">The minimum space to reserve for a full disk; 0 for none.</param>
internal sealed class RecordLog(IFileSystem files, string directory, string name, long minRewriteBytes, int reservedBytes = 0) : IDisposable
{
    /// <summary>The ratio of file length to live content that triggers a rewrite.</summary>
    private const int RewriteRatio = 4;

    private readonly string _temporary = Path.Combine(directory, name + ".tmp");
    private readonly ReservedFile _reserved = new(files, Path.Combine(directory, name + ".reserve"), reservedBytes);
    private readonly CheckFile _check = new(files, Path.Combine(directory, name));
    private IWritableFile? _file; // null before the first write and after a failure
    private long _checkId;
    private long _rewriteAtBytes;
    private long _readBytes; // the length when read, excluding trailing zeros

    /// <summary>The file's path.</summary>
    public string FilePath { get; } = Path.Combine(directory, name);

    /// <summary>The offset of the next record.</summary>
    public long LengthBytes { get; private set; }

    /// <summary>True when the next write has to be <see cref="Rewrite"/>.</summary>
    public bool NeedsRewrite => _file is null || LengthBytes >= _rewriteAtBytes;

    /// <summary>The bytes of a torn last record that were truncated when the file was opened.</summary>
    public long TornBytes { get; private set; }

    /// <summary>Reads the whole file; null if it does not exist. Read-only, so the directory may be in use.</summary>
    public byte[]? TryReadAll()
    {
        if (!files.FileExists(FilePath))
        {
            return null;
        }

        byte[] bytes = files.ReadWhole(FilePath);
        _readBytes = bytes.AsSpan().LastIndexOfAnyExcept((byte)0) + 1;
        _checkId = FileCheck.IdOfLog(bytes);
        return bytes;
    }

    /// <summary>Opens the file for appending. Truncates anything but reserved zeros after the last valid record, and deletes an unfinished rewrite.</summary>
    /// <param name="lengthBytes">The length up to the end of that record.</param>
    /// <param name="contentBytes">The length that the file would have after a rewrite.</param>
    public void OpenForAppend(long lengthBytes, long contentBytes)
    {
        files.DeleteFile(_temporary);
        _file = files.OpenForWriting(FilePath);
        SetLength(lengthBytes, contentBytes);
        if (_readBytes > lengthBytes)
        {
            TornBytes = _file.LengthBytes - lengthBytes;
            _file.SetLength(lengthBytes);
            _file.Sync();
        }

        _reserved.Ensure(lengthBytes);
        if (CheckFile.TryRead(files, FilePath)?.Id != _checkId)
        {
            _file.Sync(); // a killed process may have left its last record in the page cache
            _check.Write(new FileCheck(_checkId, lengthBytes));
        }
    }

    /// <summary>
    /// Appends records encoded for offset <see cref="LengthBytes"/>. Returns false if the disk is full; <see cref="Rewrite"/> may then still succeed.
    /// </summary>
    /// <exception cref="IOException">The write failed for another reason.</exception>
    public bool TryAppend(ReadOnlySpan<byte> records)
    {
        try
        {
            _file!.Write(LengthBytes, records);
            _file.Sync();
        }
        catch (IOException full) when (files.IsDiskFull(full))
        {
            Dispose();
            return false;
        }
        catch
        {
            Dispose();
            throw;
        }

        _checkId = LengthBytes > RecordFormat.HeaderBytes ? _checkId : FileCheck.IdOfLog([.. new byte[RecordFormat.HeaderBytes], .. records]);
        LengthBytes += records.Length;
        _check.Write(new FileCheck(_checkId, LengthBytes));
        _reserved.Ensure(LengthBytes);
        return true;
    }

    /// <summary>Atomically rewrites the file.</summary>
    /// <param name="content">The complete content.</param>
    /// <param name="isNeeded">False for an optional rewrite, which must not use the reserved space.</param>
    /// <exception cref="IOException">The write failed. The file has either the old or the new content.</exception>
    public void Rewrite(ReadOnlySpan<byte> content, bool isNeeded = true)
    {
        Dispose();
        files.DeleteFile(_temporary);
        try
        {
            using IWritableFile file = files.CreateFile(_temporary);
            file.Write(0, content);
            file.Sync();
        }
        catch (IOException full) when (files.IsDiskFull(full))
        {
            if (!isNeeded || !_reserved.TryTake(_temporary, content.Length))
            {
                throw;
            }

            using IWritableFile file = files.OpenForWriting(_temporary);
            file.Write(0, content);
            file.Sync();
        }

        CheckFile.Delete(files, FilePath);
        files.Rename(_temporary, FilePath);
        files.SyncDirectory(directory);
        _file = files.OpenForWriting(FilePath);
        SetLength(content.Length, content.Length);
        _reserved.Ensure(content.Length);
        _checkId = FileCheck.IdOfLog(content);
        _check.Write(new FileCheck(_checkId, LengthBytes));
        InventoryFiles.Add(files, FilePath);
    }

    /// <summary>Reserves space for a file that does not exist yet or is about to be rewritten.</summary>
    /// <param name="contentBytes">The length of its content.</param>
    public void Reserve(long contentBytes) => _reserved.Ensure(contentBytes);

    /// <summary>Closes the file. All writes are already durable.</summary>
    public void Dispose()
    {
        _check.Dispose();
        _file?.Dispose();
        _file = null;
    }

    private void SetLength(long lengthBytes, long contentBytes)
    {
        LengthBytes = lengthBytes;
        _rewriteAtBytes = Math.Max(minRewriteBytes, contentBytes * RewriteRatio);
    }
}
