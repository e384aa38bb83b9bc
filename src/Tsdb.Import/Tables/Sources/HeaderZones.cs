using System.Text.RegularExpressions;
using Tsdb.Import.Csv;
using Tsdb.Import.Lines;

namespace Tsdb.Import.Tables.Sources;

/// <summary>Tells what the header of a time column, a title or a cell says about the zone.</summary>
internal static partial class HeaderZones
{
    private static readonly Region[] Regions =
    [
        new("America/Los_Angeles", "pst", "-08:00", "pdt", "-07:00"),
        new("America/Denver", "mst", "-07:00", "mdt", "-06:00"),
        new("America/Chicago", "cst", null, "cdt", "-05:00"), // CST alone is also China's
        new("America/New_York", "est", "-05:00", "edt", "-04:00"),
        new("Europe/London", "gmt", null, "bst", null),
        new("Europe/Lisbon", "wet", null, "west", null),
        new("Europe/Berlin", "cet", "+01:00", "cest", "+02:00"),
        new("Europe/Berlin", "mez", "+01:00", "mesz", "+02:00"),
        new("Europe/Athens", "eet", "+02:00", "eest", "+03:00"),
        new("Australia/Sydney", "aest", "+10:00", "aedt", "+11:00"),
        new("Asia/Tokyo", "jst", "+09:00", "jdt", null),
    ];

    /// <summary>Returns the zone in a header such as <c>Time (UTC)</c> or <c>Date Time, GMT+01:00</c>; null if it has none, or two as in GMT/BST.</summary>
    public static NamedZone? Stated(string header)
    {
        string[] offsets = [.. Utc().Matches(header).Select(zone => zone.Groups[1].Value.Replace(" ", "", StringComparison.Ordinal)).Distinct()];
        if (offsets is not [var offset] || WithSummerTime(header).Any())
        {
            return null;
        }

        return LocalTimes.FindZone(offset.Length > 0 ? offset : "Z");
    }

    /// <summary>Returns the zones that abbreviations may mean, the likeliest first. Some writers mean daylight saving time too by <c>MST</c>.</summary>
    public static IEnumerable<string> Suggested(string header)
    {
        string[] changing = [.. WithSummerTime(header)];
        return changing is [] ? WordsOf(header).SelectMany(word => Regions.SelectMany(region => region.Meanings(word))) : changing;
    }

    /// <summary>Returns the zones that a title such as <c>All times are UTC</c> may mean. One with a year tells when the file was made.</summary>
    public static string[] OfTitle(string title)
    {
        if (!AboutTimes().IsMatch(title) || Year().IsMatch(title))
        {
            return [];
        }

        string[] zones = [.. ZoneName().Matches(title).Select(name => name.Value).Where(name => LocalTimes.FindZone(name) is not null), .. Suggested(title)];

        // A title about local times may tell how to convert them to UTC.
        return Stated(title) is { } stated && (stated.Id != "UTC" || !WordsOf(title).Contains("local")) ? [stated.Id, .. zones] : zones;
    }

    /// <summary>Returns the offset of an abbreviation such as <c>EDT</c>, and then its region; empty for other text.</summary>
    public static string[] OfAbbreviation(string word) => word switch
    {
        "UTC" or "GMT" => ["UTC"],
        "CST" => ["-06:00", "America/Chicago"],
        _ =>
        [
            .. from region in Regions
               from meaning in new[] { (Word: region.Winter, Offset: region.WinterOffset), (Word: region.Summer, Offset: region.SummerOffset) }
               where meaning.Offset is not null && word.Equals(meaning.Word, StringComparison.OrdinalIgnoreCase)
               from zone in new[] { meaning.Offset, region.Zone }
               select zone,
        ],
    };

    private static string[] WordsOf(string header) => ColumnNames.Normalize(header).Split('_');

    private static IEnumerable<string> WithSummerTime(string header)
    {
        string[] words = WordsOf(header);
        return Regions.Where(region => words.Contains(region.Winter) && words.Contains(region.Summer)).Select(region => region.Zone);
    }

    // A word may also begin and end with a change of case, as in GMTIntervalEnd and timeUtc.
    [GeneratedRegex(@"(?:(?<![A-Za-z])|(?<=[a-z])(?=[A-Z]))(?i:UTC|GMT)(?:(?![A-Za-z])|(?=[A-Z][a-z]))( ?[^\w\s)\]] ?[0-9][0-9:.]*)?")]
    private static partial Regex Utc();

    [GeneratedRegex(@"time|zone|zeit|\btz\b", RegexOptions.IgnoreCase | RegexOptions.CultureInvariant)]
    private static partial Regex AboutTimes();

    [GeneratedRegex("(?<![0-9])(19|20)[0-9]{2}(?![0-9])")]
    private static partial Regex Year();

    [GeneratedRegex("[A-Z][A-Za-z]+(/[A-Z][A-Za-z_-]+)+")]
    private static partial Regex ZoneName();

    /// <summary>A zone, and its abbreviations with their offsets. An offset is null if the word alone is no evidence.</summary>
    private sealed record Region(string Zone, string Winter, string? WinterOffset, string Summer, string? SummerOffset)
    {
        public string[] Meanings(string word)
        {
            if (word == Winter && WinterOffset is not null)
            {
                return [WinterOffset, Zone];
            }

            return word == Summer && SummerOffset is not null ? [SummerOffset] : [];
        }
    }
}
