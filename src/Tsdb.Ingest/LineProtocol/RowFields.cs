using Tsdb.Model.Records;
using Tsdb.Model.Schema;

namespace Tsdb.Ingest.LineProtocol;

/// <summary>Matches the fields of a <see cref="RecordRow"/> with a template, whose keys were validated when a line first had them.</summary>
internal static class RowFields
{
    /// <summary>Sets the values and their series. Returns false for a field that is unexpected, needs an exact copy, or would span lines.</summary>
    public static bool TryRead(RecordRow row, SeriesGroup group, LineFields fields)
    {
        fields.Clear();
        int count = 0;
        for (int expected = 0; row.TryReadField(); count++, expected++)
        {
            expected = group.Template.IndexOf(row.Key, expected); // a null property has no field
            FieldKind kind = KindOf(row.Type);
            if (expected < 0 || group.Template.KindAt(expected) != kind || row.Text.Contains((byte)'\n'))
            {
                return false;
            }

            fields.SetValue(count, kind, kind == FieldKind.String ? ((ulong)row.TextAt << 32) | row.Bits : row.Bits);
            fields.SetSeries(count, group.Handles[expected]);
        }

        fields.Count = count;
        return !fields.HasWideInteger;
    }

    private static FieldKind KindOf(FieldType type) => type switch
    {
        FieldType.Float64 => FieldKind.Float,
        FieldType.Signed64 => FieldKind.Integer,
        FieldType.Unsigned64 => FieldKind.Unsigned,
        FieldType.Bool => FieldKind.Boolean,
        _ => FieldKind.String,
    };
}
