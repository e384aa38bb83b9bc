using System.Text;
using Tsdb.Model.Schema;

namespace Tsdb.Model.Records;

/// <summary>The hashes of a field's key and value. They are equal for a record and for its row as a query returns it.</summary>
/// <remarks>A query may return the integer 1, and even <c>true</c>, as the float 1.0. So equal numbers have one hash, whatever their type.</remarks>
internal readonly record struct FieldDigest(ulong Key, ulong Value)
{
    public static List<FieldDigest> Of(RecordLine line)
    {
        List<FieldDigest> fields = [];
        for (var row = new RecordRow(line.Row); row.TryReadField();)
        {
            ulong value = row.Type switch
            {
                FieldType.Text => RecordHash.Of(row.Text, 0),
                FieldType.Float64 => HashOf(BitConverter.UInt64BitsToDouble(row.Bits)),
                _ => row.Bits,
            };
            fields.Add(new FieldDigest(RecordHash.Of(row.Key, 0), value));
        }

        return fields;
    }

    /// <summary>Returns a hash of fields that does not depend on their order.</summary>
    public static ulong SumOf(ReadOnlySpan<FieldDigest> fields)
    {
        ulong sum = 0;
        foreach (FieldDigest field in fields)
        {
            sum += RecordHash.Mix(RecordHash.Mix(field.Value) ^ field.Key);
        }

        return sum;
    }

    public static ulong KeyOf(string column) => RecordHash.Of(Encoding.UTF8.GetBytes($"{LineSyntax.EscapeName(column)}="), 0);

    public static ulong ValueOf(object cell) => cell switch
    {
        double number => HashOf(number),
        long signed => (ulong)signed,
        ulong unsigned => unsigned,
        bool flag => flag ? 1UL : 0,
        _ => RecordHash.Of(Encoding.UTF8.GetBytes(LineSyntax.Quote((string)cell)).AsSpan(1..^1), 0),
    };

    private static ulong HashOf(double number) =>
        double.IsInteger(number) && Math.Abs(number) < long.MaxValue ? (ulong)(long)number : RecordHash.Mix(BitConverter.DoubleToUInt64Bits(number));
}
