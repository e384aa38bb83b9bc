using System.Buffers.Binary;
using Tsdb.Model.Files;

namespace Tsdb.Tool.PrometheusData;

/// <summary>Reads a file in <c>chunks_head</c> into the head. Stateless.</summary>
/// <remarks>
/// Magic 0x0130BC91, version 1, three bytes; then chunks: series, first and last millisecond (64 bits each), encoding with bit 7 for samples out of order,
/// uvarint length, data, CRC-32C of all that (prometheus/prometheus, <c>tsdb/docs/format/head_chunks.md</c>). Zeros end the file.
/// </remarks>
internal static class HeadChunkFile
{
    private const uint Magic = 0x0130BC91;
    private const int HeaderBytes = 8;
    private const byte OutOfOrderFlag = 0x80;

    /// <summary>Adds the samples of a file. Corruption skips the rest of the file, since chunks have no markers to resynchronize on.</summary>
    public static void Read(IFileSystem files, string path, HeadSamples head, DamageLog damages)
    {
        ReadOnlySpan<byte> file = WholeFile.Read(files, path);
        if (!file.ContainsAnyExcept((byte)0))
        {
            return; // preallocated and never written
        }

        if (file.Length < HeaderBytes || BinaryPrimitives.ReadUInt32BigEndian(file) != Magic || file[4] != 1)
        {
            damages.Add(path, 0, "invalid head chunk file header (expected version 1); skipping the file");
            return;
        }

        int position = HeaderBytes;
        while (position < file.Length && file[position..].ContainsAnyExcept((byte)0))
        {
            if (ReadChunk(path, file, ref position, head) is { } fault)
            {
                damages.Add(path, position, fault + "; skipping the rest of the file; samples that are still in the WAL are imported");
                return;
            }
        }
    }

    private static string? ReadChunk(string path, ReadOnlySpan<byte> file, ref int position, HeadSamples head)
    {
        var reader = new FieldReader(file[position..]);
        ulong reference = reader.U64();
        reader.U64();
        long lastMs = (long)reader.U64();
        byte encoding = reader.Byte();
        ReadOnlySpan<byte> data = reader.Text();
        int length = file.Length - position - reader.Left;
        if (reader.IsBad || !WholeFile.TryChecked(file[position..], (ulong)length, out _))
        {
            return "chunk checksum mismatch";
        }

        HeadSeries series = head.Series(reference);
        bool isOutOfOrder = (encoding & OutOfOrderFlag) != 0;
        if (isOutOfOrder || lastMs >= head.EarliestMs)
        {
            SampleSeries samples = isOutOfOrder ? series.OutOfOrder : series.InOrder;
            if (ChunkReader.Read((byte)(encoding & ~OutOfOrderFlag), data, samples, path, position) is { } fault)
            {
                return fault;
            }
        }

        position += length + sizeof(uint);
        return null;
    }
}
