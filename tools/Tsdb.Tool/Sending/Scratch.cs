namespace Tsdb.Tool.Sending;

/// <summary>Temporary files, for input that must be read more than once.</summary>
internal static class Scratch
{
    /// <summary>Creates a file that is deleted when it is closed. A container may have no writable directory, and then gets memory.</summary>
    public static Stream Create()
    {
        try
        {
            return new FileStream(Path.GetTempFileName(), FileMode.Open, FileAccess.ReadWrite, FileShare.None, 1 << 16, FileOptions.DeleteOnClose);
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            return new MemoryStream();
        }
    }

    /// <summary>Copies a pipe, after a prefix, and returns the copy at its start.</summary>
    public static async Task<Stream> CopyAsync(Stream pipe, byte[] prefix, CancellationToken cancellationToken)
    {
        Stream copy = Create();
        try
        {
            await copy.WriteAsync(prefix, cancellationToken);
            await pipe.CopyToAsync(copy, cancellationToken);
            copy.Position = 0;
            return copy;
        }
        catch
        {
            await copy.DisposeAsync();
            throw;
        }
    }
}
