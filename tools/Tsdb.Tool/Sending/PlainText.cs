using System.Buffers;
using System.IO.Pipelines;
using Tsdb.Import.Lines;
using Tsdb.Ingest.Writing;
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
        PipeReader reader = await DecompressAsync(bytes, cancellationToken);
        return await PeekAsync(reader, cancellationToken) is [(byte)'P', (byte)'K', 3, 4]
            or [0xD0, 0xCF, 0x11, 0xE0]
            or [(byte)'B', (byte)'Z', (byte)'h', ..]
            or [0xFD, (byte)'7', (byte)'z', (byte)'X']
            or [(byte)'7', (byte)'z', 0xBC, 0xAF]
            ? throw new InvalidDataException("it is an archive or a spreadsheet; unpack it first, or save it as .xlsx or CSV (gzip and zstd are supported)")
            : await ImportText.OpenAsync(reader, encoding, ImportText.MaxSampleBytes, cancellationToken);
    }

    /// <summary>Returns whether a file or pipe is compressed or a ZIP archive, and a stream that is at its beginning again.</summary>
    public static async Task<(bool IsCompressed, bool IsArchive, Stream Bytes)> InspectAsync(Stream bytes, CancellationToken cancellationToken)
    {
        PipeReader reader = PipeReader.Create(bytes, LeftOpen);
        byte[] magic = await PeekAsync(reader, cancellationToken);
        (bool isCompressed, bool isArchive) = (DecoderOf(magic) is not null, magic is [(byte)'P', (byte)'K', 3, 4]);
        if (!bytes.CanSeek)
        {
            return (isCompressed, isArchive, reader.AsStream());
        }

        await reader.CompleteAsync();
        bytes.Position = 0;
        return (isCompressed, isArchive, bytes);
    }

    /// <summary>Reads a compressed file to its end, where its checksum is, and rewinds it.</summary>
    /// <exception cref="InvalidDataException">It is corrupt or truncated.</exception>
    public static async Task VerifyAsync(Stream bytes, CancellationToken cancellationToken)
    {
        try
        {
            await using Stream text = (await DecompressAsync(bytes, cancellationToken)).AsStream();
            await text.CopyToAsync(Stream.Null, cancellationToken);
            bytes.Position = 0;
        }
        catch (Exception error) when (error is InvalidDataException or ZstdException or EndOfStreamException)
        {
            throw new InvalidDataException($"the compressed data is corrupt ({error.Message.TrimEnd('.')}), so none of it was imported", error);
        }
    }

    /// <summary>Opens a file that may be compressed.</summary>
    public static async Task<PipeReader> DecompressAsync(Stream bytes, CancellationToken cancellationToken)
    {
        PipeReader reader = PipeReader.Create(bytes, LeftOpen);
        while (DecoderOf(await PeekAsync(reader, cancellationToken)) is { } decode)
        {
            reader = PipeReader.Create(decode(reader.AsStream()), Buffered);
        }

        return reader;
    }

    private static Func<Stream, Stream>? DecoderOf(byte[] magic) => magic switch
    {
        [0x1F, 0x8B, ..] => bytes => new StrictGzipStream(bytes),
        [0x28, 0xB5, 0x2F, 0xFD] => bytes => new DecompressionStream(bytes),
        _ => null,
    };

    private static async Task<byte[]> PeekAsync(PipeReader reader, CancellationToken cancellationToken)
    {
        ReadResult read = await reader.ReadAtLeastAsync(MagicBytes, cancellationToken);
        byte[] magic = read.Buffer.Slice(0, Math.Min(MagicBytes, read.Buffer.Length)).ToArray();
        reader.AdvanceTo(read.Buffer.Start);
        return magic;
    }
}
