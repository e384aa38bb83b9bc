using System.Globalization;
using System.Text.RegularExpressions;
using Tsdb.Ingest.Importing.Csv;

namespace Tsdb.Ingest.Importing.Tables.Sources;

/// <summary>Turns headers into names that need no quotes in a query, and tells what such a name suggests.</summary>
/// <remarks>Stored data depends on these rules: after a change, a device's next post could go to other series.</remarks>
internal static partial class ColumnNames
{
    /// <summary>Returns the words of a header in snake case: <c>Temperature (°C)</c> becomes <c>temperature_c</c>.</summary>
    public static string Normalize(string header) =>
        WordBreak().Replace(header.Replace("%", " percent ", StringComparison.Ordinal).Replace('µ', 'u').Replace('²', '2').Replace('³', '3')
            .Replace('₂', '2'), "_").Trim('_').ToLowerInvariant();

    /// <summary>Returns a distinct name for each header of a row.</summary>
    public static string[] KeysOf(string[] headers)
    {
        var counts = new Dictionary<string, int>();
        string[] keys = new string[headers.Length];
        for (int i = 0; i < keys.Length; i++)
        {
            string name = keys[i] = Normalize(headers[i]) is { Length: > 0 } words ? words : $"column_{i + 1}";
            while (!counts.TryAdd(keys[i], 1))
            {
                keys[i] = $"{name}_{++counts[name]}";
            }
        }

        return keys;
    }

    /// <summary>Returns the index of the column that a user means by its key, its header or its position from 1; null if there is none.</summary>
    public static int? Find(string stated, string[] keys, string[] headers)
    {
        string key = Normalize(stated);
        int position = int.TryParse(key, CultureInfo.InvariantCulture, out int number) && number <= keys.Length ? number : 0;
        int[] candidates = [Array.IndexOf(keys, stated), Array.IndexOf(headers, stated), Array.IndexOf(keys, key), position - 1];
        return candidates.Cast<int?>().FirstOrDefault(index => index >= 0);
    }

    /// <summary>Whether the name means the time of its row.</summary>
    public static bool IsTime(string key) => Time().IsMatch(key);

    /// <summary>Whether the name means some time.</summary>
    public static bool SuggestsTime(string key) => IsTime(key) || SomeTime().IsMatch(key);

    /// <summary>Whether the name means the origin of a reading, of which there may be thousands.</summary>
    public static bool IsOrigin(string key) => Origin().IsMatch(key);

    /// <summary>Whether even a whole number under this name identifies something.</summary>
    public static bool IsIdentifier(string key) => IsOrigin(key) || (Identifier().IsMatch(key) && !IsText(key));

    /// <summary>Whether the name means a reading, even if its values are words.</summary>
    public static bool IsReading(string key) => Reading().IsMatch(key);

    /// <summary>Whether the name means text, even if its values look like numbers.</summary>
    public static bool IsText(string key) => Text().IsMatch(key);

    /// <summary>Returns the zone in a header such as <c>Time (UTC)</c> or <c>Date Time, GMT+01:00</c>; null if it has none.</summary>
    public static TimeZoneInfo? ZoneOf(string header) => Zone().Match(header) is { Success: true } zone
        ? LocalTimes.FindZone(zone.Groups[1].Success ? zone.Groups[1].Value.Replace(" ", "", StringComparison.Ordinal) : "Z")
        : null;

    [GeneratedRegex(@"[^\p{L}\p{M}\p{Nd}]+|(?<=[a-z]{2})(?=[A-Z])")]
    private static partial Regex WordBreak();

    [GeneratedRegex(@"^(time(_?stamp)?|date(_?time)?|ts|epoch|unix_?time)(_(utc|gmt)[_0-9]*|_[mun]?s)?\z")]
    private static partial Regex Time();

    [GeneratedRegex(@"(^|_)(time|timestamp|date|datetime|ts|epoch|unix|at|changed|updated|created|seen)(_|\z)|^(t|dt|tst|when|column_1)\z")]
    private static partial Regex SomeTime();

    [GeneratedRegex(@"^(sensor|device|station|entity|host|node|channel|symbol)(_?(id|name|no|number))?\z")]
    private static partial Regex Origin();

    [GeneratedRegex(@"(^|_)(id|serial|serial_number|zip|mac|imei)\z")]
    private static partial Regex Identifier();

    [GeneratedRegex(
        @"(^|_)(state|status|value|reading|result|mode|action|event|error|alarm|conditions?|weather|direction|wind(_?dir)?)\z|^(temp|temperature|humidity)\z")]
    private static partial Regex Reading();

    [GeneratedRegex(@"(^|_)(message|msg|text|notes?|comment|remarks?|description|summary|reason|version|firmware|fw|(entry|msg|message|packet)_id)\z")]
    private static partial Regex Text();

    [GeneratedRegex(@"(?<![A-Za-z])(?i:UTC|GMT)(?![A-Za-z])( ?[^\w\s)\]] ?[0-9][0-9:.]*)?")]
    private static partial Regex Zone();
}
