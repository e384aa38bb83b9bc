using Tsdb.Model.Errors;

namespace Tsdb.AspNetCore.Transport.Requests;

/// <summary>Chooses where a large body waits. In a container, often only the data directory is writable, or the temporary directory is small.</summary>
internal static class SpillDirectory
{
    /// <summary>Returns the temporary directory if it can take a file of some size, and otherwise the data directory.</summary>
    /// <exception cref="UnavailableException">Neither is writable.</exception>
    public static string For(long lengthBytes, string temporaryDirectory, string dataDirectory)
    {
        long? temporaryBytes = WritableBytes(temporaryDirectory);
        if (temporaryBytes >= lengthBytes)
        {
            return temporaryDirectory;
        }

        long? dataBytes = WritableBytes(dataDirectory);
        if (temporaryBytes is null && dataBytes is null)
        {
            throw Unavailable("neither the temporary directory nor the data directory is writable");
        }

        return dataBytes.GetValueOrDefault() > temporaryBytes.GetValueOrDefault() ? dataDirectory : temporaryDirectory;
    }

    /// <summary>Creates a file that a killed process does not leave behind. Windows deletes it when its handle closes.</summary>
    public static FileStream CreateFile(string directory)
    {
        string path = Path.Combine(directory, $"{Guid.NewGuid():N}.tmp");
        var options = new FileStreamOptions { Mode = FileMode.CreateNew, Access = FileAccess.ReadWrite, Options = FileOptions.DeleteOnClose, BufferSize = 0 };
        if (OperatingSystem.IsWindows())
        {
            return new FileStream(path, options);
        }

        options.UnixCreateMode = UnixFileMode.UserRead | UnixFileMode.UserWrite;
        var file = new FileStream(path, options);
        File.Delete(path);
        return file;
    }

    /// <summary>Returns the error for a body that found no space.</summary>
    public static UnavailableException Unavailable(string reason) => new(
        $"A large body waits in a file until it is verified, but {reason}. Nothing was written. Retry later, or send smaller requests.",
        TimeSpan.FromSeconds(5));

    // Null if no file can be created there.
    private static long? WritableBytes(string directory)
    {
        try
        {
            string probe = Path.Combine(directory, $"{Guid.NewGuid():N}.tmp");
            File.OpenHandle(probe, FileMode.CreateNew, FileAccess.Write, options: FileOptions.DeleteOnClose).Dispose();
            return new DriveInfo(Path.GetFullPath(directory)).AvailableFreeSpace;
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException or ArgumentException)
        {
            return null;
        }
    }
}
