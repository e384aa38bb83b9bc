namespace Tsdb.Import.Columnar.Decoding;

/// <summary>What the footer says about the values of one column in one row group.</summary>
/// <param name="OffsetBytes">The start of the first page.</param>
/// <param name="ValueCount">The number of values, including nulls.</param>
/// <param name="Codec">The compression of the pages.</param>
internal sealed record ChunkLocation(long OffsetBytes, long ValueCount, CompressionCodec Codec)
{
    /// <summary>Reads a <c>ColumnChunk</c>.</summary>
    /// <exception cref="FormatException">It is invalid.</exception>
    /// <exception cref="NotSupportedException">The values are encrypted, or in another file.</exception>
    public static ChunkLocation Of(ThriftStruct chunk, LeafColumn column)
    {
        if (chunk.Has(8))
        {
            throw new NotSupportedException("encryption");
        }

        if (chunk.Has(1) && chunk.Text(1) is { Length: > 0 } path)
        {
            throw new NotSupportedException($"its values in another file ({path})");
        }

        // Some writers state the offset 0 for a dictionary that does not exist.
        ThriftStruct metadata = chunk.Struct(3);
        long dataOffset = metadata.Int64(9);
        long dictionaryOffset = metadata.Has(11) ? metadata.Int64(11) : 0;
        long offset = dictionaryOffset > 0 ? Math.Min(dictionaryOffset, dataOffset) : dataOffset;
        var location = new ChunkLocation(offset, ValueCount: metadata.Int64(5), (CompressionCodec)metadata.Int32(4));
        return location is { OffsetBytes: > 0, ValueCount: >= 0 } && (StoredType)metadata.Int32(1) == column.Type
            ? location
            : throw new FormatException("its metadata is invalid");
    }
}
