using System.Globalization;
using System.Text;
using NodaTime;
using Tsdb.Model.Schema;
using Tsdb.Sql.Expressions;
using Tsdb.Sql.Time;
using Tsdb.Sql.Types;
using Tsdb.Tables.Batches;
using Tsdb.Tables.Kernels;
using Tsdb.Tables.Values;

namespace Tsdb.Sql.Functions;

/// <summary>Converts values between types.</summary>
internal static class Casts
{
    private const NumberStyles FloatStyle = NumberStyles.AllowLeadingSign | NumberStyles.AllowDecimalPoint | NumberStyles.AllowExponent;
    private const int MaxTextBytes = 1024; // longer than any number or time

    public static bool Exists(SqlType from, SqlType to) => from == SqlType.Text || to == SqlType.Text || from.IsNumber || to.IsNumber
        || (from.Kind is SqlKind.Timestamp or SqlKind.Date && to.Kind is SqlKind.Timestamp or SqlKind.Date);

    public static Kernel KernelOf(Cast cast) => (cast.Operand.Type.Kind, cast.Type.Kind) switch
    {
        (SqlKind.Int64 or SqlKind.Timestamp or SqlKind.Duration or SqlKind.Boolean, SqlKind.Float64) =>
            (arguments, result, _) => Vectorized.ToFloats(arguments[0].Bits, result.Extend(arguments[0].Count, FieldType.Float64)),
        (SqlKind.UInt64, SqlKind.Float64) => Kernels.OfBits(cast.Type, (bits, _) => BitConverter.DoubleToInt64Bits((ulong)bits)),
        (SqlKind.Boolean or SqlKind.Timestamp or SqlKind.Duration, SqlKind.Int64) => Kernels.Copy(cast.Type),
        (SqlKind.Timestamp, SqlKind.Date) =>
            Kernels.PerBin(new Bins(0, WallClock.DayNs, 0, cast.Operand.Type.Zone), timeNs => DayOf(timeNs, cast.Operand.Type.Zone)),
        _ => (arguments, result, _) => ConvertRows(cast, arguments[0], result),
    };

    /// <summary>Converts a value that is not null.</summary>
    public static FieldValue Convert(FieldValue value, SqlType from, SqlType to, bool isTry)
    {
        FieldValue converted = (from.Kind, to.Kind) switch
        {
            (_, SqlKind.Text) => FieldValue.From(Format(value, from)),
            (SqlKind.Text, _) => value.TextLength > MaxTextBytes ? default : Parse(value.AsString(), to),
            (SqlKind.Boolean, _) => FromInteger(value.AsBoolean() ? 1 : 0, to),
            (_, SqlKind.Boolean) => FieldValue.From(value.AsDouble() != 0),
            (SqlKind.Float64, _) => double.IsFinite(value.AsDouble()) ? FromInteger((Int128)value.AsDouble(), to) : default,
            (SqlKind.UInt64, _) => FromInteger(value.AsUInt64(), to),
            (SqlKind.Int64, SqlKind.Timestamp) => FromInteger((Int128)value.AsInt64() * WallClock.SecondNs, to),
            (SqlKind.Timestamp, SqlKind.Date) => FieldValue.From(DayOf(value.AsInt64(), from.Zone)),
            (SqlKind.Date, SqlKind.Timestamp) => FieldValue.From(WallClock.ToUtc(checked(value.AsInt64() * WallClock.DayNs), to.Zone)),
            _ => FromInteger(value.AsInt64(), to),
        };
        return !converted.IsNull || isTry ? converted : throw new StatementException(from == SqlType.Text
            ? $"cannot cast '{value.AsString()[..Math.Min(value.TextLength, 100)]}' to {to}"
            : $"cannot cast {value} to {to}: overflow");
    }

    private static void ConvertRows(Cast cast, ColumnVector values, ColumnBuffer result)
    {
        bool isText = cast.Operand.Type == SqlType.Text;
        for (int row = 0; row < values.Count; row++)
        {
            ReadOnlySpan<byte> text = isText ? values.TextAt(row) : [];
            FieldValue value = isText ? FieldValue.From(Encoding.UTF8.GetString(text[..Math.Min(text.Length, MaxTextBytes + 1)])) : values[row];
            result.Add(Convert(value, cast.Operand.Type, cast.Type, cast.IsTry));
        }
    }

    private static long DayOf(long timeNs, DateTimeZone? zone) => WallClock.FloorDivide(WallClock.ToLocal(timeNs, zone), WallClock.DayNs);

    private static FieldValue FromInteger(Int128 value, SqlType to) => to.Kind switch
    {
        SqlKind.Float64 => FieldValue.From((double)value),
        SqlKind.UInt64 => value == (ulong)value ? FieldValue.From((ulong)value) : default,
        SqlKind.Date when value > long.MaxValue / WallClock.DayNs || value < long.MinValue / WallClock.DayNs => default,
        _ => value == (long)value ? FieldValue.From((long)value) : default,
    };

    private static FieldValue Parse(string text, SqlType to) => to.Kind switch
    {
        SqlKind.Boolean => text.Trim().ToLowerInvariant() switch
        {
            "t" or "true" or "y" or "yes" or "on" or "1" => FieldValue.From(true),
            "f" or "false" or "n" or "no" or "off" or "0" => FieldValue.From(false),
            _ => default,
        },
        SqlKind.Float64 when text.EndsWith("inf", StringComparison.OrdinalIgnoreCase) => Parse(text + "inity", to),
        SqlKind.Float64 => double.TryParse(text, FloatStyle, CultureInfo.InvariantCulture, out double number) ? FieldValue.From(number) : default,
        SqlKind.Timestamp => TimeText.Parse(text, to.Zone) is { } timeNs ? FieldValue.From(timeNs) : default,
        SqlKind.Date => TimeText.Parse(text, null) is { } timeNs ? FieldValue.From(DayOf(timeNs, null)) : default,
        SqlKind.Duration => IntervalText.Parse(text) is { Months: 0 } interval ? FieldValue.From(interval.FixedNs) : default,
        _ => Int128.TryParse(text, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out Int128 integer) ? FromInteger(integer, to) : default,
    };

    private static string Format(FieldValue value, SqlType type) => type.Kind switch
    {
        SqlKind.Float64 => Format(value.AsDouble()),
        SqlKind.Timestamp => TimeText.Timestamp(value.AsInt64(), type.Zone),
        SqlKind.Date => TimeText.Date(value.AsInt64()),
        SqlKind.Duration => IntervalText.Format(value.AsInt64()),
        _ => value.ToString(),
    };

    // As Arrow: the shortest digits, with an exponent only below 1e-5 and from 1e16.
    private static string Format(double number)
    {
        string text = number.ToString(CultureInfo.InvariantCulture);
        if (!double.IsFinite(number))
        {
            return text.Replace("Infinity", "inf", StringComparison.Ordinal);
        }

        if (text.Split('E') is [var digits, var exponent])
        {
            if (Math.Abs(number) is < 1e-5 or >= 1e16)
            {
                return FormattableString.Invariant($"{digits}e{int.Parse(exponent, CultureInfo.InvariantCulture)}");
            }

            text = decimal.Parse(text, FloatStyle, CultureInfo.InvariantCulture).ToString(CultureInfo.InvariantCulture);
        }

        if (Math.Abs(number) >= 1e16)
        {
            return decimal.Parse(text, CultureInfo.InvariantCulture).ToString("0.################e0", CultureInfo.InvariantCulture);
        }

        return text.Contains('.', StringComparison.Ordinal) ? text : text + ".0";
    }
}
