using System.Buffers.Binary;
using System.Globalization;
using Tsdb.Ingest.Protobuf;
using Tsdb.Ingest.RemoteRead;
using Tsdb.Model.Files;
using Tsdb.Testing.Files;

namespace Tsdb.Tool.Tests.PrometheusData;

/// <summary>Writes a small block as Prometheus 3 does, as far as it is read: an index of version 2, and a file of chunks for each few series.</summary>
internal sealed class PrometheusBlockFiles(byte encoding)
{
    /// <summary>Samples of each series.</summary>
    public const int SamplesPerSeries = 3;

    private const int SeriesPerFile = 5;
    private const int Alignment = 16;

    private readonly List<byte> _index = [0xBA, 0xAA, 0xD7, 0x00, 2];
    private readonly HighBitWriter _bits = new();

    /// <summary>Writes a block of series <c>m{i="000"}</c>, <c>m{i="001"}</c> and so on, whose values are their number.</summary>
    public static void Write(InMemoryFileSystem disk, string folder, int seriesCount, byte encoding = 1) =>
        new PrometheusBlockFiles(encoding).WriteAll(disk, folder, seriesCount);

    private void WriteAll(InMemoryFileSystem disk, string folder, int seriesCount)
    {
        disk.CreateDirectory($"{folder}/chunks");
        ulong[] chunks = WriteChunks(disk, folder, seriesCount);
        string[] numbers = [.. Enumerable.Range(0, seriesCount).Select(i => i.ToString("D3", CultureInfo.InvariantCulture))];
        string[] symbols = [.. numbers, "__name__", "i", "m"]; // sorted
        long symbolsAt = AddSection([.. U32(symbols.Length), .. symbols.SelectMany(Text)]);
        var references = new List<byte>();
        for (int i = 0; i < seriesCount; i++)
        {
            _index.AddRange(new byte[(Alignment - (_index.Count % Alignment)) % Alignment]);
            references.AddRange(U32(_index.Count / Alignment));
            byte[] series =
            [
                .. Uvarint(2), .. Uvarint((ulong)seriesCount), .. Uvarint((ulong)seriesCount + 2), .. Uvarint((ulong)seriesCount + 1), .. Uvarint((ulong)i),
                .. Uvarint(1), .. Uvarint(0), .. Uvarint(SamplesPerSeries - 1), .. Uvarint(chunks[i]),
            ];
            _index.AddRange([.. Uvarint((ulong)series.Length), .. series, .. Crc(series)]);
        }

        long postingsAt = AddSection([.. U32(seriesCount), .. references]);
        long tableAt = AddSection([.. U32(1), .. Uvarint(2), .. Text(""), .. Text(""), .. Uvarint((ulong)postingsAt)]);
        byte[] contents = [.. U64(symbolsAt), .. new byte[32], .. U64(tableAt)];
        _index.AddRange([.. contents, .. Crc(contents)]);
        disk.WriteAllBytes($"{folder}/index", [.. _index]);
        disk.WriteAllBytes($"{folder}/meta.json", """{"version":1,"minTime":0,"maxTime":3}"""u8);
    }

    // Returns each chunk's reference, with the 0-based file number in the upper half.
    private ulong[] WriteChunks(InMemoryFileSystem disk, string folder, int seriesCount)
    {
        ulong[] places = new ulong[seriesCount];
        for (int first = 0; first < seriesCount; first += SeriesPerFile)
        {
            int file = first / SeriesPerFile;
            List<byte> bytes = [0x85, 0xBD, 0x40, 0xDD, 1, 0, 0, 0];
            for (int i = first; i < Math.Min(seriesCount, first + SeriesPerFile); i++)
            {
                places[i] = ((ulong)file << 32) | (uint)bytes.Count;
                byte[] data = XorChunk.Encode([0, 1, 2], [i, i, i], _bits).ToArray();
                byte[] chunk = [encoding, .. data];
                bytes.AddRange([.. Uvarint((ulong)data.Length), .. chunk, .. Crc(chunk)]);
            }

            disk.WriteAllBytes($"{folder}/chunks/{(file + 1).ToString("D6", CultureInfo.InvariantCulture)}", [.. bytes]);
        }

        return places;
    }

    private long AddSection(byte[] content)
    {
        long at = _index.Count;
        _index.AddRange([.. U32(content.Length), .. content, .. Crc(content)]);
        return at;
    }

    private static byte[] Text(string text) => [.. Uvarint((ulong)text.Length), .. System.Text.Encoding.UTF8.GetBytes(text)];

    public static byte[] Crc(byte[] bytes) => U32((int)Castagnoli.Compute(bytes));

    private static byte[] Uvarint(ulong value)
    {
        var bytes = new ProtobufWriter();
        bytes.RawVarint(value);
        return bytes.Written.ToArray();
    }

    private static byte[] U32(int value)
    {
        byte[] bytes = new byte[sizeof(int)];
        BinaryPrimitives.WriteInt32BigEndian(bytes, value);
        return bytes;
    }

    private static byte[] U64(long value)
    {
        byte[] bytes = new byte[sizeof(long)];
        BinaryPrimitives.WriteInt64BigEndian(bytes, value);
        return bytes;
    }
}
