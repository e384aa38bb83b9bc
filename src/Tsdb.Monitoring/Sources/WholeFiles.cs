using System.Text;
using Tsdb.Model.Files;
using Tsdb.Model.Text;
using Tsdb.Rules;

namespace Tsdb.Monitoring.Sources;

/// <summary>Reads files that are small enough to be held in memory.</summary>
internal static class WholeFiles
{
    private const int MaxTextBytes = 64 << 20;

    /// <exception cref="IOException">The file cannot be read, or is larger than <paramref name="maxBytes"/>.</exception>
    public static ReadOnlyMemory<byte> Read(IFileSystem files, string path, int maxBytes)
    {
        // Opening a directory fails as if a permission were missing.
        using IReadableFile file = files.DirectoryExists(path) ? throw new IOException($"{path} is a directory") : files.OpenForReading(path);
        byte[] bytes = file.LengthBytes <= maxBytes ? new byte[file.LengthBytes] : throw new IOException($"{path} is larger than {maxBytes} bytes");
        return bytes.AsMemory(0, file.Read(0, bytes));
    }

    /// <summary>Reads a UTF-8 file of at most 16 MiB, such as a token or a certificate bundle, without the white space around it.</summary>
    public static string ReadTrimmed(IFileSystem files, string path) => Encoding.UTF8.GetString(Read(files, path, 16 << 20).Span).Trim();

    /// <summary>Reads a configuration, rule or test file of at most 64 MiB.</summary>
    /// <param name="files">The file system.</param>
    /// <param name="path">The file.</param>
    /// <param name="observe">Receives the bytes, even if they are not text.</param>
    /// <exception cref="ConfigurationException">The file cannot be read or decoded.</exception>
    public static string ReadText(IFileSystem files, string path, Action<ReadOnlySpan<byte>>? observe = null)
    {
        ReadOnlySpan<byte> bytes;
        try
        {
            bytes = Read(files, path, MaxTextBytes).Span;
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException or ArgumentException)
        {
            throw new ConfigurationException($"{path}: the file cannot be read: {error.Message}");
        }

        observe?.Invoke(bytes);
        return Decode(bytes, path);
    }

    /// <summary>Decodes a file as <see cref="FileText"/> does.</summary>
    /// <exception cref="ConfigurationException">The bytes are invalid.</exception>
    public static string Decode(ReadOnlySpan<byte> bytes, string path)
    {
        try
        {
            return FileText.Decode(bytes);
        }
        catch (InvalidDataException error)
        {
            throw new ConfigurationException($"{path}: {error.Message}");
        }
    }
}
