using Tsdb.Model.Errors;

namespace Tsdb.Model.Files;

/// <summary>Reads checksummed files, treating I/O errors as corruption of only the unreadable bytes.</summary>
internal static class DamagedFiles
{
    /// <summary>
    /// The substitute for each unreadable byte. It is nonzero because zero means unwritten space, and is not a valid length or count in any of our formats.
    /// </summary>
    public const byte Unreadable = 0xFF;

    private const int PageBytes = 4096; // the smallest unit that a disk loses and the OS reads

    /// <summary>Like <see cref="IFileSystem.OpenForReading"/>, but reports unreadable file metadata as corruption.</summary>
    /// <exception cref="CorruptionException">The file's metadata is unreadable.</exception>
    public static IReadableFile OpenDamaged(this IFileSystem files, string path)
    {
        try
        {
            return files.OpenForReading(path);
        }
        catch (UnreadableException error)
        {
            throw new CorruptionException(path, error.OffsetBytes, "disk read error");
        }
    }

    /// <summary>Like <see cref="IReadableFile.Read"/>, but substitutes <see cref="Unreadable"/> for unreadable bytes.</summary>
    /// <param name="file">The file.</param>
    /// <param name="offsetBytes">The start offset.</param>
    /// <param name="destination">Receives the bytes.</param>
    /// <param name="onUnreadable">Optional callback that receives the start and end offsets of each unreadable page.</param>
    public static int ReadAround(this IReadableFile file, long offsetBytes, Span<byte> destination, Action<long, long>? onUnreadable = null)
    {
        int done = 0;
        while (done < destination.Length)
        {
            try
            {
                return done + file.Read(offsetBytes + done, destination[done..]);
            }
            catch (UnreadableException error) when (error.OffsetBytes < file.LengthBytes)
            {
                long endBytes = Math.Min(file.LengthBytes, ((error.OffsetBytes / PageBytes) + 1) * PageBytes);
                int end = (int)Math.Min(destination.Length, endBytes - offsetBytes);
                destination[(int)(error.OffsetBytes - offsetBytes)..end].Fill(Unreadable); // the preceding bytes were read
                onUnreadable?.Invoke(error.OffsetBytes, endBytes);
                done = end;
            }
        }

        return done;
    }

    /// <summary>
    /// Reads a whole file into memory, substituting <see cref="Unreadable"/> for unreadable bytes. Returns a single such byte if the file's metadata is
    /// unreadable.
    /// </summary>
    public static byte[] ReadWhole(this IFileSystem files, string path)
    {
        try
        {
            using IReadableFile file = files.OpenForReading(path);
            byte[] bytes = new byte[file.LengthBytes];
            int read = file.ReadAround(0, bytes);
            return bytes[..read];
        }
        catch (UnreadableException)
        {
            return [Unreadable];
        }
    }
}
