using System.Buffers.Binary;
using Tsdb.Model.Files;

namespace Tsdb.Tool.PrometheusData;

/// <summary>Reads files that are needed whole, and their sections. Stateless.</summary>
internal static class WholeFile
{
    private const int Crc = sizeof(uint);

    /// <summary>Reads a file.</summary>
    /// <exception cref="IOException">The file cannot be read, or exceeds the maximum array length.</exception>
    public static byte[] Read(IFileSystem files, string path)
    {
        using IReadableFile file = files.OpenForReading(path);
        if (file.LengthBytes > Array.MaxLength)
        {
            throw new IOException($"{path} is too large to read into memory: {file.LengthBytes} bytes, limit {Array.MaxLength}.");
        }

        byte[] bytes = new byte[file.LengthBytes];
        return file.Read(0, bytes) == bytes.Length ? bytes : throw new IOException($"{path} changed while it was being read.");
    }

    /// <summary>Finds a section that begins with its length and ends with its checksum; false when it is not intact.</summary>
    public static bool TrySection(ReadOnlySpan<byte> file, ulong offset, out ReadOnlySpan<byte> section)
    {
        section = [];
        if (offset > (ulong)file.Length || file.Length - (int)offset < sizeof(uint))
        {
            return false;
        }

        ReadOnlySpan<byte> rest = file[(int)offset..];
        uint length = BinaryPrimitives.ReadUInt32BigEndian(rest);
        rest = rest[sizeof(uint)..];
        return TryChecked(rest, length, out section);
    }

    /// <summary>Reads bytes followed by their checksum; returns false on a mismatch.</summary>
    public static bool TryChecked(ReadOnlySpan<byte> bytes, ulong length, out ReadOnlySpan<byte> content)
    {
        content = [];
        if (bytes.Length < Crc || length > (ulong)(bytes.Length - Crc))
        {
            return false;
        }

        content = bytes[..(int)length];
        return Castagnoli.Compute(content) == BinaryPrimitives.ReadUInt32BigEndian(bytes[(int)length..]);
    }
}
