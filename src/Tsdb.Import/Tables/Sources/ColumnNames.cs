using System.Globalization;
using System.Text.RegularExpressions;

namespace Tsdb.Import.Tables.Sources;

/// <summary>Turns headers into names that need no quotes in a query, and tells what such a name suggests.</summary>
/// <remarks>Stored data depends on these rules: after a change, a device's next post could go to other series.</remarks>
internal static partial class ColumnNames
{
    /// <summary>Returns the words of a header in snake case: <c>Temperature (°C)</c> becomes <c>temperature_c</c>.</summary>
    public static string Normalize(string header) =>
        WordBreak().Replace(header.Replace("%", " percent ", StringComparison.Ordinal).Replace('µ', 'u').Replace('²', '2').Replace('³', '3')
            .Replace('₂', '2'), "_").Trim('_').ToLowerInvariant();

    /// <summary>Returns what tells headers with one key apart: signs as in <c>A+</c> and <c>A-</c>, and capitals as in MW and in a lone P.</summary>
    public static string Marks(string header) => string.Concat(Mark().Matches(header).Select(mark => mark.Value));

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

    /// <summary>Whether the name means when a reading was taken or sent, so that one value suffices as evidence.</summary>
    public static bool IsReadingTime(string key) => SuggestsTime(key) && key.Split('_').All(word => ReadingTimeWord().IsMatch(word));

    /// <summary>Whether a member is the time of the event that its row describes, such as <c>taken_at</c>, and not that of a part or an earlier one.</summary>
    public static bool IsEventTime(string key, string path) => SuggestsTime(key) && !EarlierEvent().IsMatch(key)
        && path.Split('.').SkipLast(1).All(parent => ReadingTimeWord().IsMatch(Normalize(parent)));

    /// <summary>Whether the name means a time of the device or the calendar, and is that of a row only if a file has no other.</summary>
    public static bool IsOtherTime(string key) => OtherTime().IsMatch(key);

    /// <summary>Whether the name spells a time of day, as <c>HHMM</c> does.</summary>
    public static bool IsClock(string key) => Clock().IsMatch(key);

    /// <summary>Whether the name means a time zone.</summary>
    public static bool IsZone(string key) => Zone().IsMatch(key);

    /// <summary>Whether text under this name says where a reading comes from. A number may be a reading, as under <c>room</c>.</summary>
    public static bool NamesSource(string key) => IsOrigin(key) || Source().IsMatch(key);

    /// <summary>Whether the name means the origin of a reading, of which there may be thousands.</summary>
    public static bool IsOrigin(string key) => Origin().IsMatch(key);

    /// <summary>Whether even a whole number under this name identifies something.</summary>
    public static bool IsIdentifier(string key) => IsOrigin(key) || (Identifier().IsMatch(key) && !IsText(key));

    /// <summary>Whether the name means the address of a device, which is often hexadecimal.</summary>
    public static bool IsAddress(string key) => Address().IsMatch(key);

    /// <summary>Whether the name means a reading, even if its values are words.</summary>
    public static bool IsReading(string key) => Reading().IsMatch(key) && !CodeValue().IsMatch(key);

    /// <summary>Whether the name means text, even if its values look like numbers.</summary>
    public static bool IsText(string key) => Text().IsMatch(key);

    [GeneratedRegex(@"[^\p{L}\p{M}\p{Nd}]+|(?<=[a-z]{2})(?=[A-Z])")]
    private static partial Regex WordBreak();

    [GeneratedRegex(@"^(time(_?stamp)?|date(_?time)?|ts|epoch|unix_?time)(_(utc|gmt)[_0-9]*|_[mun]?s)?\z")]
    private static partial Regex Time();

    [GeneratedRegex(
        @"(^|_)((time|timestamp|date)s?|datetime|(unix|local|utc)time|dateutc|ts|epoch|unix|at|changed|updated|created|seen)(_|\z)" +
        @"|^(t|dt|tst|when|column_1)\z")]
    private static partial Regex SomeTime();

    [GeneratedRegex(
        @"^(\d+|t|dt|tst|when|column|at|of|[mun]?s|sec(ond)?s?|millis|ts|epoch|unix|iso|utc|gmt|local|(unix|local|utc|date)?time(stamp)?s?|date(s|utc)?|stamp"
        + @"|last|current|changed|updated?|created|seen|reading|read|measure(d|ment)|obs(erved|ervation)?|sampled?|event|record(ed)?|received|report(ed)?"
        + @"|log(ged)?|published|sent|generated|captured|collected|device|sensor|server|data|payload|message|msg|status|sns|sys(tem)?|state"
        + @"|meta(data)?|head(er)?|body|info|properties|attributes|response|result|uplink|telemetry)\z")]
    private static partial Regex ReadingTimeWord();

    [GeneratedRegex(
        @"(^|_)((re)?boot(ed)?|uptime|restart(ed)?|reset|since|install\w*|calibrat\w*|build|built|firmware|fw|manufactur\w*|expir\w*|birth\w*|next"
        + @"|sunrise|sunset|total_start)(_|\z)")]
    private static partial Regex OtherTime();

    [GeneratedRegex(
        @"(^|_)(sensor|device|station|entity|host(name)?|node|channel|symbol|ticker|room|location|site|place|city|country|region|zone|area|building|floor"
        + @"|machine|plant|turbine|inverter|meter|logger|probe|vehicle|asset|source|topic|series|metric|variable|parameter|tag(name)?|mac|imei|(dev_?)?eui"
        + @"|serial|raum|ort|standort)(_?(id|name|code|no|number))?\z|^(friendly_)?name\z")]
    private static partial Regex Source();

    [GeneratedRegex(@"(^|_)(hh_?mm(_?ss)?|hr_?mi?n)(_|\z)")]
    private static partial Regex Clock();

    [GeneratedRegex(@"(^|_)(tz|time_?zone|zeitzone|(utc|gmt)_?offset)(_|\z)")]
    private static partial Regex Zone();

    // A hyphen or slash between two words only separates them. A header may be a comment.
    [GeneratedRegex(
        @"^\p{Lu}\z|(?<!\p{L})M(?=(Wh?|VA?|Ah?|Hz|Pa|J|Ω)(?!\p{L}))|(?<![\p{L}\p{N}])[-/]|[-/](?![\p{L}\p{N}])|(?!^# )[^-/\p{L}\p{M}\p{N}\s_()\[\]{}.,:;°%]")]
    private static partial Regex Mark();

    [GeneratedRegex(@"(^|_)(code|id|no|number|key|zip|serial)(_\d+)?_value\z")]
    private static partial Regex CodeValue();

    [GeneratedRegex(@"^(last|first|previous|prev)_")]
    private static partial Regex EarlierEvent();

    [GeneratedRegex(@"^(sensor|device|station|entity|host|node|channel|symbol)(_?(id|name|no|number))?\z")]
    private static partial Regex Origin();

    [GeneratedRegex(@"(^|_)(id|serial|serial_number|zip|mac|imei)\z")]
    private static partial Regex Identifier();

    [GeneratedRegex(@"(^|_)(dev_?)?(addr(ess)?|eui)\z")]
    private static partial Regex Address();

    [GeneratedRegex(
        @"(^|_)(state|status|value|reading|result|mode|action|event|error|alarm|conditions?|weather|direction|wind(_?dir)?)\z|^(temp|temperature|humidity)\z")]
    private static partial Regex Reading();

    [GeneratedRegex(
        @"(^|_)(message|msg|text|notes?|comment|remarks?|description|summary|reason|version|firmware|fw"
        + @"|(entry|msg|message|packet|request|event|trace|transaction|correlation|deduplication)_id)\z")]
    private static partial Regex Text();
}
