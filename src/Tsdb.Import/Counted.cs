using System.Globalization;

namespace Tsdb.Import;

/// <summary>Begins the sentences of an import's notes.</summary>
internal static class Counted
{
    /// <summary>Returns a number with the words that agree with it, as in "1 row was" and "1,024 rows were".</summary>
    public static string Of(long count, string singular, string plural) =>
        string.Create(CultureInfo.InvariantCulture, $"{count:N0} {(count == 1 ? singular : plural)}");

    public static string Rows(long count) => Of(count, "row", "rows");
}
