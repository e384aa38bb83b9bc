using System.Globalization;
using System.IO.Hashing;
using System.Runtime.InteropServices;
using System.Text;
using Tsdb.Model.Schema;

namespace Tsdb.Import.Tables.Converting;

/// <summary>Compares a value that is about to be written with a stored one. Equal numbers have one hash, whatever their types.</summary>
internal static class ValueHash
{
    /// <param name="value">The value in line protocol.</param>
    public static ulong Of(ReadOnlySpan<byte> value) => value switch
    {
        [(byte)'"', ..] => XxHash3.HashToUInt64(value),
        [(byte)'t', ..] => Of(1),
        [(byte)'f', ..] => Of(0),
        [.. var digits, (byte)'i' or (byte)'u'] => (ulong)Int128.Parse(digits, CultureInfo.InvariantCulture),
        _ => Of(double.Parse(value, CultureInfo.InvariantCulture)),
    };

    public static ulong Of(FieldValue value) => value.Type switch
    {
        FieldType.Text => XxHash3.HashToUInt64(Encoding.UTF8.GetBytes(LineSyntax.Quote(value.AsString()))),
        FieldType.Bool => Of(value.AsBoolean() ? 1 : 0),
        FieldType.Signed64 => (ulong)value.AsInt64(),
        FieldType.Unsigned64 => value.AsUInt64(),
        _ => Of(value.AsDouble()),
    };

    public static ulong Combine(params ReadOnlySpan<ulong> parts) => XxHash3.HashToUInt64(MemoryMarshal.AsBytes(parts));

    private static ulong Of(double number) =>
        double.IsInteger(number) && Math.Abs(number) < ulong.MaxValue ? (ulong)(Int128)number : BitConverter.DoubleToUInt64Bits(number);
}
