using System.Buffers;
using System.IO.Compression;
using System.IO.Pipelines;
using Tsdb.Ingest.Importing.Lines;
using ZstdSharp;

namespace Tsdb.Tool.Sending;

/// <summary>Opens a file as UTF-8 text, judging compression and encoding by its first bytes and not by its name.</summary>
internal static class PlainText
{
    private const int MagicBytes = 4;

    private static readonly StreamPipeReaderOptions Buffered = new(bufferSize: 128 << 10);
    private static readonly StreamPipeReaderOptions LeftOpen = new(bufferSize: 128 << 10, leaveOpen: true);

    /// <summary>Opens a text that may be compressed, in another encoding, or have other line endings.</summary>
    /// <param name="bytes">The file, from its beginning; not disposed.</param>
    /// <param name="encoding">Its encoding unless it has a byte order mark; null for UTF-8.</param>
    /// <param name="cancellationToken">Stops reading.</param>
    /// <exception cref="InvalidDataException">It is an archive or a spreadsheet.</exception>
    public static async Task<ImportText> OpenAsync(Stream bytes, System.Text.Encoding? encoding, CancellationToken cancellationToken)
    {
        for (StreamPipeReaderOptions options = LeftOpen; ; options = Buffered)
        {
            PipeReader reader = PipeReader.Create(bytes, options);
            ReadResult read = await reader.ReadAtLeastAsync(MagicBytes, cancellationToken);
            byte[] first = read.Buffer.Slice(0, Math.Min(MagicBytes, read.Buffer.Length)).ToArray();
            reader.AdvanceTo(read.Buffer.Start);
            switch (first)
            {
                case [0x1F, 0x8B, ..]:
                    bytes = new GZipStream(reader.AsStream(), CompressionMode.Decompress);
                    break;
                case [0x28, 0xB5, 0x2F, 0xFD]:
                    bytes = new DecompressionStream(reader.AsStream());
                    break;
                case [(byte)'P', (byte)'K', 3, 4]
                    or [0xD0, 0xCF, 0x11, 0xE0]
                    or [(byte)'B', (byte)'Z', (byte)'h', ..]
                    or [0xFD, (byte)'7', (byte)'z', (byte)'X']
                    or [(byte)'7', (byte)'z', 0xBC, 0xAF]:
                    throw new InvalidDataException("it is an archive or a spreadsheet; unpack it first or save it as CSV (gzip and zstd are supported)");
                default:
                    return await ImportText.OpenAsync(reader, encoding, ImportText.MaxSampleBytes, cancellationToken);
            }
        }
    }
}
