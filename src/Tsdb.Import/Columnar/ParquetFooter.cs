using Tsdb.Import.Columnar.Decoding;
using Tsdb.Import.Lines;

namespace Tsdb.Import.Columnar;

/// <summary>The metadata at the end of a Parquet file.</summary>
/// <param name="Columns">The top-level columns.</param>
/// <param name="RowGroups">The row groups that have rows.</param>
/// <param name="Checksum">The value of <see cref="ChecksumKey"/>; null unless the file is an export.</param>
internal sealed record ParquetFooter(List<ParquetColumn> Columns, List<RowGroupChunks> RowGroups, string? Checksum)
{
    /// <summary>The error message for a file that is often mistaken for Parquet.</summary>
    public const string IsArrow = "it is an Arrow IPC (Feather) file; convert it to Parquet, for example with pyarrow.parquet.write_table";

    /// <summary>The key in the metadata of an export. Its value is the length of the data, a colon, and their XxHash3 in hexadecimal.</summary>
    public const string ChecksumKey = "tsdb.checksum";

    /// <summary>The size of what follows the footer: its length, and the magic number.</summary>
    public const int TrailerBytes = 8;

    /// <summary>The first and the last bytes of a file.</summary>
    public static ReadOnlySpan<byte> Magic => "PAR1"u8;

    /// <summary>Returns true if bytes begin with the magic number and a page header.</summary>
    public static bool IsStartOfFile(ReadOnlySpan<byte> bytes) => bytes.StartsWith("PAR1\u0015"u8);

    /// <summary>Reads the footer of a seekable file.</summary>
    /// <exception cref="InvalidDataException">The file is not Parquet, or is damaged.</exception>
    public static ParquetFooter Read(Stream file, PassMemory memory)
    {
        using var input = new BinaryReader(file, System.Text.Encoding.UTF8, leaveOpen: true);
        file.Position = 0;
        if (DescribeOtherFormat(input.ReadBytes(Magic.Length)) is { } other)
        {
            throw new InvalidDataException(other);
        }

        file.Position = Math.Max(0, file.Length - TrailerBytes);
        int lengthBytes = input.ReadInt32();
        if (!Magic.SequenceEqual(input.ReadBytes(Magic.Length)) || lengthBytes < 0 || lengthBytes > file.Length - TrailerBytes)
        {
            throw new InvalidDataException("the file is truncated, or is still being written: it does not end with a footer");
        }

        try
        {
            file.Position = file.Length - TrailerBytes - lengthBytes;
            memory.Reserve(lengthBytes);
            using var footer = new BinaryReader(new MemoryStream(input.ReadBytes(lengthBytes)));
            return Of(ThriftStruct.Read(footer, memory));
        }
        catch (Exception failure) when (failure is FormatException or EndOfStreamException)
        {
            throw new InvalidDataException($"the footer of the file is corrupt ({failure.Message.TrimEnd('.')})", failure);
        }
    }

    /// <summary>Returns a reader for each row group, whose memory counts until the next is taken.</summary>
    public IEnumerable<ColumnReader> ReadGroups(Stream file, PassMemory memory, CancellationToken cancellationToken)
    {
        long rowsBefore = 0;
        foreach (RowGroupChunks group in RowGroups)
        {
            using PassMemory.Pass pass = memory.Begin();
            yield return new ColumnReader(file, group, rowsBefore, memory, cancellationToken);
            rowsBefore += group.RowCount;
        }
    }

    private static string? DescribeOtherFormat(byte[] start) => System.Text.Encoding.Latin1.GetString(start) switch
    {
        "PAR1" => null,
        "" => "it is empty",
        "PARE" => "it is encrypted Parquet, which is not supported",
        "ARRO" or "FEA1" or "\xFF\xFF\xFF\xFF" => IsArrow,
        "Obj\x01" => "it is an Avro file, not Parquet",
        ['O', 'R', 'C', ..] => "it is an ORC file, not Parquet",
        _ => "it is not Parquet, which starts with PAR1; decompress it, or specify its --format",
    };

    private static ParquetFooter Of(ThriftStruct metadata)
    {
        IEnumerable<RowGroupChunks> groups = metadata.Structs(4).Select(group => new RowGroupChunks(RowCount: group.Int64(3), Chunks: group.Structs(1)));
        ThriftStruct[] properties = metadata.Has(5) ? metadata.Structs(5) : [];
        string? checksum = Array.Find(properties, property => property.Text(1) == ChecksumKey)?.Text(2);
        return new ParquetFooter(ParquetColumn.ReadAll(metadata.Structs(2)), [.. groups.Where(group => group.RowCount != 0)], checksum);
    }
}

/// <summary>A row group, with the <c>ColumnChunk</c> of each leaf of the schema.</summary>
internal sealed record RowGroupChunks(long RowCount, ThriftStruct[] Chunks);
