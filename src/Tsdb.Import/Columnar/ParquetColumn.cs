using Tsdb.Import.Columnar.Decoding;

namespace Tsdb.Import.Columnar;

/// <summary>A top-level column of a Parquet file.</summary>
/// <param name="Name">Its name.</param>
/// <param name="Kind">What an import can do with it.</param>
/// <param name="Type">The type of its values, or of the keys and values of a map.</param>
/// <param name="Leaves">Where the values are stored: one leaf, or a map's keys and values.</param>
internal sealed record ParquetColumn(string Name, ColumnKind Kind, ColumnType Type, LeafColumn[] Leaves)
{
    /// <summary>Reads the <c>SchemaElement</c>s, which list a tree depth first, from its root.</summary>
    /// <exception cref="FormatException">They are invalid.</exception>
    public static List<ParquetColumn> ReadAll(ThriftStruct[] schema)
    {
        var columns = new List<ParquetColumn>();
        (int start, int leafCount) = (1, 0);
        while (start < schema.Length)
        {
            int end = start;
            for (long pending = 1; pending > 0; end++)
            {
                pending += end < schema.Length ? ChildrenOf(schema[end]) - 1 : throw new FormatException("the schema is incomplete");
            }

            ThriftStruct[] tree = schema[start..end];
            columns.Add(Of(tree, leafCount));
            leafCount += tree.Count(IsLeaf);
            start = end;
        }

        return schema is [var root, ..] && ChildrenOf(root) == columns.Count ? columns : throw new FormatException("the schema is incomplete");
    }

    private static ParquetColumn Of(ThriftStruct[] tree, int firstLeaf)
    {
        string name = tree[0].Text(4);
        if (tree is [var only] && IsLeaf(only) && LeafOf(firstLeaf, only) is { MaxRepetition: 0 } leaf)
        {
            var type = ColumnType.Of(only, leaf);
            return new ParquetColumn(name, KindOf(type.Form), type, [leaf]);
        }

        if (tree is [var map, var entry, var key, var value] && IsMap(map) && ChildrenOf(entry) == 2 && IsRepeated(entry) && IsLeaf(key) && IsLeaf(value))
        {
            LeafColumn[] leaves = [LeafOf(firstLeaf, map, entry, key), LeafOf(firstLeaf + 1, map, entry, value)];
            ColumnType[] types = [ColumnType.Of(key, leaves[0]), ColumnType.Of(value, leaves[1])];
            if (leaves.All(one => one.MaxRepetition == 1) && types.All(type => type.Form == ValueForm.String))
            {
                return new ParquetColumn(name, ColumnKind.Map, types[0], leaves);
            }
        }

        return new ParquetColumn(name, ColumnKind.Unsupported, ColumnType.Unsupported, []);
    }

    private static ColumnKind KindOf(ValueForm form) => form switch
    {
        ValueForm.Boolean or ValueForm.Signed or ValueForm.Unsigned => ColumnKind.Integer,
        ValueForm.Half or ValueForm.Float or ValueForm.Decimal => ColumnKind.Real,
        ValueForm.Date or ValueForm.Timestamp or ValueForm.Int96 => ColumnKind.Time,
        ValueForm.String or ValueForm.Uuid => ColumnKind.Text,
        _ => ColumnKind.Unsupported,
    };

    private static LeafColumn LeafOf(int index, params ThriftStruct[] path) => new(
        index,
        (StoredType)path[^1].Int32(1),
        FixedLength: path[^1].OptionalInt32(2) ?? 0,
        MaxDefinition: path.Count(element => RepetitionOf(element) != FieldRepetitionType.REQUIRED),
        MaxRepetition: path.Count(IsRepeated));

    private static int ChildrenOf(ThriftStruct element) => element.Has(5) ? element.Count(5) : 0;

    private static bool IsLeaf(ThriftStruct element) => ChildrenOf(element) == 0 && element.Has(1);

    private static FieldRepetitionType RepetitionOf(ThriftStruct element) => (FieldRepetitionType)element.Int32(3);

    private static bool IsRepeated(ThriftStruct element) => RepetitionOf(element) == FieldRepetitionType.REPEATED;

    private static bool IsMap(ThriftStruct element)
    {
        const int LogicalMap = 2;
        return element.Has(10)
            ? element.Struct(10).Member == LogicalMap
            : (ConvertedType?)element.OptionalInt32(6) is ConvertedType.MAP or ConvertedType.MAP_KEY_VALUE;
    }
}
