using System.Globalization;

namespace Tsdb.Model.Text;

/// <summary>Formats doubles as Go does, with the shortest digits that round-trip.</summary>
internal static class DoubleText
{
    /// <summary>Formats without an exponent, as in the <c>le</c> and <c>quantile</c> labels.</summary>
    public static string Plain(double value)
    {
        if (!double.IsFinite(value))
        {
            return double.IsNaN(value) ? "NaN" : value > 0 ? "+Inf" : "-Inf";
        }

        string shortest = value.ToString("R", CultureInfo.InvariantCulture);
        int exponentAt = shortest.IndexOf('E', StringComparison.Ordinal);
        if (exponentAt < 0)
        {
            return shortest;
        }

        string sign = value < 0 ? "-" : "";
        string digits = shortest[sign.Length..exponentAt].Replace(".", "", StringComparison.Ordinal);
        int point = 1 + int.Parse(shortest.AsSpan(exponentAt + 1), NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture);
        return point <= 0 ? $"{sign}0.{new string('0', -point)}{digits}"
            : point >= digits.Length ? sign + digits.PadRight(point, '0')
            : $"{sign}{digits[..point]}.{digits[point..]}";
    }

    /// <summary>Returns the first 15 digits. A cast keeps the binary error: it makes 0.3 into 0.2999…, which truncation then shows.</summary>
    public static decimal ToDecimal(double value) =>
        decimal.Parse(value.ToString("G15", CultureInfo.InvariantCulture), NumberStyles.Float, CultureInfo.InvariantCulture);

    /// <summary>With an exponent below 1e-6 and from 1e21 on, as JavaScript writes numbers.</summary>
    public static string Compact(double value) => Math.Abs(value) is 0 or (>= 1e-6 and < 1e21) || !double.IsFinite(value)
        ? Plain(value)
        : value.ToString("R", CultureInfo.InvariantCulture).Replace("E-0", "e-", StringComparison.Ordinal).Replace('E', 'e');
}
