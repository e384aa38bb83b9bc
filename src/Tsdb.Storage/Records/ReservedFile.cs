using System.Numerics;
using Tsdb.Model.Files;

namespace Tsdb.Storage.Records;

/// <summary>Reserves disk space so that a small file can be rewritten when the disk is full. Not thread-safe.</summary>
/// <remarks>The reserved file is renamed and overwritten rather than deleted, so that other writers cannot take the space.</remarks>
/// <param name="files">The file system.</param>
/// <param name="path">The reserved file.</param>
/// <param name="minBytes">The minimum space to reserve; 0 disables the reservation.</param>
internal sealed class ReservedFile(IFileSystem files, string path, int minBytes)
{
    /// <summary>Enough for a few hundred records.</summary>
    public const int MinBytes = 16 << 10;

    private readonly string _unfinished = path + ".tmp";
    private long _reservedBytes; // 0 if no reservation is known

    /// <summary>Reserves twice the content length unless the reservation is large enough. On a full disk, a later call retries.</summary>
    public void Ensure(long contentBytes)
    {
        if (minBytes == 0 || _reservedBytes > contentBytes)
        {
            return;
        }

        long lengthBytes = (long)BitOperations.RoundUpToPowerOf2((ulong)Math.Max(minBytes, 2 * contentBytes));
        try
        {
            bool isInPlace = true;
            long foundBytes = files.FileExists(path) ? Inspect(out isInPlace) : 0;
            if (foundBytes != lengthBytes || !isInPlace)
            {
                _reservedBytes = foundBytes; // remains if a new reservation fails
                Create(lengthBytes);
            }

            _reservedBytes = lengthBytes;
        }
        catch (IOException)
        {
            // Ignored: a write that needs the space will report its own error.
        }
    }

    /// <summary>Renames the reserved file so that the caller can overwrite it from the start. Returns false if it is too small.</summary>
    public bool TryTake(string newPath, long neededBytes)
    {
        if (neededBytes > _reservedBytes)
        {
            return false;
        }

        _reservedBytes = 0;
        files.Rename(path, newPath);
        return true;
    }

    private long Inspect(out bool isInPlace)
    {
        using IWritableFile file = files.OpenForWriting(path);
        isInPlace = file.TryKeepPlace();
        return file.LengthBytes;
    }

    private void Create(long lengthBytes)
    {
        files.DeleteFile(_unfinished);
        using (IWritableFile file = files.CreateFile(_unfinished))
        {
            file.TryKeepPlace();
            file.Write(0, new byte[lengthBytes]); // writing zeros allocates space on any file system
            file.Sync();
        }

        files.Rename(_unfinished, path);
    }
}
