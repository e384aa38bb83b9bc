namespace Tsdb.Import.Columnar.Decoding;

/// <summary>A leaf of the schema, which has a chunk of values in each row group.</summary>
/// <param name="Index">The index of that chunk.</param>
/// <param name="Type">Its physical type.</param>
/// <param name="FixedLength">The size of a FIXED_LEN_BYTE_ARRAY.</param>
/// <param name="MaxDefinition">The definition level of a value that is not null: how many nodes on its path are not required.</param>
/// <param name="MaxRepetition">How many nodes on its path are repeated.</param>
internal sealed record LeafColumn(int Index, StoredType Type, int FixedLength, int MaxDefinition, int MaxRepetition)
{
    /// <summary>The size of a value; 0 for Booleans and byte arrays of any length.</summary>
    public int WidthBytes => Type switch
    {
        StoredType.INT32 or StoredType.FLOAT => 4,
        StoredType.INT64 or StoredType.DOUBLE => 8,
        StoredType.INT96 => 12,
        StoredType.FIXED_LEN_BYTE_ARRAY => FixedLength,
        _ => 0,
    };
}
