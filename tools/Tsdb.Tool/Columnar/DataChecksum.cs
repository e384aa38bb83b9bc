using System.Buffers.Binary;
using System.IO.Hashing;
using Tsdb.Import.Columnar;

namespace Tsdb.Tool.Columnar;

/// <summary>A checksum of everything before the footer of an export, because Parquet.Net writes no checksums of pages.</summary>
internal static class DataChecksum
{
    /// <summary>Computes the value of <see cref="ParquetFooter.ChecksumKey"/> for the start of a file, and leaves the stream after it.</summary>
    public static async Task<string> ComputeAsync(Stream file, long lengthBytes, CancellationToken cancellationToken)
    {
        var hash = new XxHash3();
        byte[] buffer = new byte[64 << 10];
        for (file.Position = 0; file.Position < lengthBytes;)
        {
            Memory<byte> part = buffer.AsMemory(0, (int)Math.Min(buffer.Length, lengthBytes - file.Position));
            await file.ReadExactlyAsync(part, cancellationToken);
            hash.Append(part.Span);
        }

        return $"{lengthBytes}:{hash.GetCurrentHashAsUInt64():x16}";
    }

    /// <summary>Verifies a file that has a checksum.</summary>
    /// <exception cref="InvalidDataException">It does not match.</exception>
    public static async Task VerifyAsync(Stream file, string? stored, CancellationToken cancellationToken)
    {
        byte[] trailer = new byte[ParquetFooter.TrailerBytes];
        file.Seek(-ParquetFooter.TrailerBytes, SeekOrigin.End);
        await file.ReadExactlyAsync(trailer, cancellationToken);
        long lengthBytes = file.Length - ParquetFooter.TrailerBytes - BinaryPrimitives.ReadInt32LittleEndian(trailer);

        // Another length means that a program has rewritten the data and copied the metadata.
        if (stored?.StartsWith($"{lengthBytes}:", StringComparison.Ordinal) == true && stored != await ComputeAsync(file, lengthBytes, cancellationToken))
        {
            throw new InvalidDataException("the file is corrupt: its checksum does not match");
        }
    }
}
