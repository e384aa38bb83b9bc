using System.Globalization;
using System.Numerics;

namespace Tsdb.Import.Columnar;

/// <summary>A decimal of any precision.</summary>
/// <param name="Nearest">The nearest double.</param>
/// <param name="ExactText">Its digits if it has no scale, or if the double prints as another number; otherwise null.</param>
internal readonly record struct DecimalNumber(double Nearest, string? ExactText)
{
    /// <summary>So many digits always survive the conversion to a double.</summary>
    public const int SafeDigits = 15;

    /// <summary>Returns <paramref name="unscaled"/> divided by 10 to the power of <paramref name="scale"/>.</summary>
    public static DecimalNumber Of(BigInteger unscaled, int scale)
    {
        string digits = BigInteger.Abs(unscaled).ToString(CultureInfo.InvariantCulture).PadLeft(scale + 1, '0');
        string text = $"{(unscaled.Sign < 0 ? "-" : "")}{digits[..^scale]}.{digits[^scale..]}".TrimEnd('0').TrimEnd('.');

        // Through text, because a division would round twice.
        double nearest = double.Parse(text, CultureInfo.InvariantCulture);
        string significant = digits.Trim('0');
        bool isKept = significant.Length <= SafeDigits || significant == SignificantDigits(nearest);
        return new DecimalNumber(nearest, isKept && scale > 0 ? null : text);
    }

    public override string ToString() => ExactText ?? Nearest.ToString(CultureInfo.InvariantCulture);

    private static string SignificantDigits(double value) =>
        string.Concat(value.ToString(CultureInfo.InvariantCulture).TakeWhile(symbol => symbol != 'E').Where(char.IsAsciiDigit)).Trim('0');
}
