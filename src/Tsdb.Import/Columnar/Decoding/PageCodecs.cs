using System.Buffers.Binary;
using System.IO.Compression;
using K4os.Compression.LZ4;
using Snappier;
using ZstdSharp;

namespace Tsdb.Import.Columnar.Decoding;

/// <summary>Decompresses pages.</summary>
internal static class PageCodecs
{
    private const int MaxPageBytes = 1 << 30; // writers aim at 1 MiB, and DuckDB at up to 100 MiB
    private const int Failed = -1;

    /// <exception cref="NotSupportedException">A page of this size exceeds the limit.</exception>
    public static void CheckSize(long sizeBytes)
    {
        if (sizeBytes > MaxPageBytes)
        {
            throw new NotSupportedException($"a page of more than {MaxPageBytes >> 20} MiB");
        }
    }

    /// <summary>Returns the bytes of a page.</summary>
    /// <exception cref="FormatException">They are corrupt, or not as many as stated.</exception>
    /// <exception cref="NotSupportedException">The codec is LZO or unknown.</exception>
    public static ReadOnlyMemory<byte> Decompress(CompressionCodec codec, ReadOnlyMemory<byte> stored, int sizeBytes)
    {
        if (codec == CompressionCodec.UNCOMPRESSED)
        {
            return stored;
        }

        CheckSize(sizeBytes);
        byte[] page = new byte[Math.Max(0, sizeBytes)];
        return sizeBytes == 0 || (sizeBytes > 0 && Decompress(codec, stored.Span, page) == sizeBytes)
            ? page
            : throw new FormatException($"a page cannot be decompressed with {codec}");
    }

    private static int Decompress(CompressionCodec codec, ReadOnlySpan<byte> stored, Span<byte> page)
    {
        try
        {
            return codec switch
            {
                CompressionCodec.SNAPPY => Snappy.GetUncompressedLength(stored) == page.Length ? Snappy.Decompress(stored, page) : Failed,
                CompressionCodec.GZIP => FromGzip(stored, page),
                CompressionCodec.BROTLI => BrotliDecoder.TryDecompress(stored, page, out int written) ? written : Failed,
                CompressionCodec.ZSTD => FromZstd(stored, page),

                // Spark and Hive frame this codec as Hadoop does; other writers have used it for a bare block.
                CompressionCodec.LZ4 when TryFromHadoopLz4(stored, page) => page.Length,
                CompressionCodec.LZ4 or CompressionCodec.LZ4_RAW => LZ4Codec.Decode(stored, page),
                _ => throw new NotSupportedException($"the compression {codec}"),
            };
        }
        catch (Exception failure) when (failure is InvalidDataException or InvalidOperationException or ArgumentException or ZstdException)
        {
            return Failed;
        }
    }

    private static int FromGzip(ReadOnlySpan<byte> stored, Span<byte> page)
    {
        using var gzip = new GZipStream(new MemoryStream(stored.ToArray()), CompressionMode.Decompress);
        int written = gzip.ReadAtLeast(page, page.Length, throwOnEndOfStream: false);
        return gzip.ReadByte() < 0 ? written : Failed; // reading to the end also verifies gzip's checksum
    }

    private static int FromZstd(ReadOnlySpan<byte> stored, Span<byte> page)
    {
        using var zstd = new Decompressor();
        return zstd.Unwrap(stored, page);
    }

    // A frame is its decompressed length and one or more blocks, each after its compressed length. Lengths are i32 BE.
    private static bool TryFromHadoopLz4(ReadOnlySpan<byte> stored, Span<byte> page)
    {
        while (TryTakeLength(ref stored, out int frameBytes) && frameBytes <= page.Length)
        {
            for (Span<byte> frame = page[..frameBytes]; !frame.IsEmpty;)
            {
                int written = TryTakeLength(ref stored, out int blockBytes) && blockBytes <= stored.Length ? LZ4Codec.Decode(stored[..blockBytes], frame) : 0;
                if (written <= 0)
                {
                    return false;
                }

                stored = stored[blockBytes..];
                frame = frame[written..];
            }

            page = page[frameBytes..];
        }

        return stored.IsEmpty && page.IsEmpty;
    }

    private static bool TryTakeLength(ref ReadOnlySpan<byte> stored, out int length)
    {
        if (!BinaryPrimitives.TryReadInt32BigEndian(stored, out length))
        {
            return false;
        }

        stored = stored[sizeof(int)..];
        return length >= 0;
    }
}
