using System.Globalization;
using System.Numerics;
using Tsdb.Model.Schema;
using static System.Globalization.CultureInfo;

namespace Tsdb.Model.Records;

/// <summary>Stores the numeric types as 64-bit integers and doubles.</summary>
internal static class NumberCodecs
{
    private const int MaxChars = 32;
    private const double MaxExactInteger = 1L << 53;

    // Each instantiation is compiled at run time, and a program uses few of them.
    private static readonly Dictionary<Type, Lazy<ValueCodec>> Codecs = new()
    {
        [typeof(sbyte)] = new(() => Integer<sbyte>()),
        [typeof(byte)] = new(() => Integer<byte>()),
        [typeof(short)] = new(() => Integer<short>()),
        [typeof(ushort)] = new(() => Integer<ushort>()),
        [typeof(int)] = new(() => Integer<int>()),
        [typeof(uint)] = new(() => Integer<uint>()),
        [typeof(long)] = new(() => Integer<long>()),
        [typeof(ulong)] = new(() => Integer<ulong>(isUnsignedField: true)),
        [typeof(nint)] = new(() => Integer<nint>()),
        [typeof(nuint)] = new(() => Integer<nuint>(isUnsignedField: true)),
        [typeof(Int128)] = new(() => Integer<Int128>()),
        [typeof(UInt128)] = new(() => Integer<UInt128>(isUnsignedField: true)),
        [typeof(BigInteger)] = new(() => Integer<BigInteger>()),
        [typeof(Half)] = new(() => Float<Half>(WithSameDigits)),
        [typeof(float)] = new(() => Float<float>(Widen)),
        [typeof(double)] = new(() => Float<double>(number => number)),
        [typeof(decimal)] = new(() => new(value => DecimalField((decimal)value), value => DecimalText((decimal)value), cell => DecimalOf(cell))),
    };

    /// <summary>Returns null for a type that is no number.</summary>
    public static ValueCodec? Of(Type type) => Codecs.GetValueOrDefault(type)?.Value;

    /// <summary>Returns the double with the digits of a float: 21.1 for 21.1f, where a cast results in 21.100000381469727.</summary>
    public static double Widen(float value)
    {
        // In this range the products are exact, and 12 decimals suffice. Formatting and parsing would cost more than the rest of a write.
        if (Math.Abs(value) is 0 or (>= 1e-3f and < 1e7f))
        {
            for (double scale = 1; scale <= 1e12; scale *= 10)
            {
                double rounded = Math.Round(value * scale) / scale;
                if ((float)rounded == value)
                {
                    return rounded;
                }
            }
        }

        double parsed = WithSameDigits(value);
        return (float)parsed == value ? parsed : value; // rounding twice can result in a neighbor
    }

    private static double WithSameDigits<T>(T value)
        where T : ISpanFormattable
    {
        Span<char> text = stackalloc char[MaxChars];
        value.TryFormat(text, out int length, default, InvariantCulture);
        return double.Parse(text[..length], InvariantCulture);
    }

    private static ValueCodec Integer<T>(bool isUnsignedField = false)
        where T : struct, IBinaryInteger<T> => new(
        value => isUnsignedField ? FieldValue.From(Narrow<T, ulong>((T)value)) : FieldValue.From(Narrow<T, long>((T)value)),
        value => ((T)value).ToString(null, InvariantCulture),
        cell => cell switch
        {
            long number => Exact<T>(number),
            ulong number => Exact<T>(number),
            double number when double.IsInteger(number) && Math.Abs(number) < MaxExactInteger => Exact<T>((long)number),
            string text when T.TryParse(text, NumberStyles.AllowLeadingSign, InvariantCulture, out T number) => number,
            _ => null,
        });

    private static ValueCodec Float<T>(Func<T, double> widen)
        where T : struct, IFloatingPoint<T> => new(
        value => FieldValue.From(widen(Finite((T)value))),
        value => Finite((T)value).ToString(null, InvariantCulture),
        cell => cell switch
        {
            long number => Exact<T>(number),
            ulong number => Exact<T>(number),
            double number when T.CreateTruncating(number) is var rounded && T.IsFinite(rounded) == double.IsFinite(number) => rounded,
            string text when T.TryParse(text, NumberStyles.Float, InvariantCulture, out T number) && T.IsFinite(number) => number,
            _ => null,
        });

    private static T Finite<T>(T value)
        where T : INumber<T> => T.IsFinite(value) ? value : throw new OverflowException("a number must be finite.");

    private static TField Narrow<T, TField>(T value)
        where T : INumber<T>
        where TField : struct, INumber<TField> =>
        Exact<TField>(Int128.CreateSaturating(value)) ?? throw new OverflowException("an integer field has 64 bits. A [TsdbConverter] can store a string.");

    private static T? Exact<T>(Int128 number)
        where T : struct, INumber<T> => T.CreateSaturating(number) is var value && Int128.CreateSaturating(value) == number ? value : null;

    private static FieldValue DecimalField(decimal value)
    {
        double number = WithSameDigits(value);
        return DecimalOf(number) == value ? FieldValue.From(number) : throw new OverflowException(
            $"{DecimalText(value)} has more digits than a double. Round it to 15 significant digits, or store a string with a [TsdbConverter].");
    }

    // 1.5 and 1.50 are equal, so they must be one series.
    private static string DecimalText(decimal value) => TrimZeros(value.ToString(InvariantCulture));

    private static string TrimZeros(string text) => text.Contains('.', StringComparison.Ordinal) ? text.TrimEnd('0').TrimEnd('.') : text;

    private static decimal? DecimalOf(object cell) => cell switch
    {
        long number => number,
        ulong number => number,
        double number when ParseDecimal(number.ToString(InvariantCulture)) is { } value && WithSameDigits(value) == number => value,
        string text when ParseDecimal(text) is { } value && DecimalText(value) == TrimZeros(text) => value,
        _ => null,
    };

    private static decimal? ParseDecimal(string text) => decimal.TryParse(text, NumberStyles.Float, InvariantCulture, out decimal value) ? value : null;
}
