using System.Collections;
using System.Globalization;
using System.Text.Json;
using Tsdb.Model.Time;

namespace Tsdb.Model.Records;

/// <summary>A row whose columns are known only at run time. The key <c>time</c> is its time, and a key that the options do not name is a field.</summary>
/// <param name="Values">A dictionary with string keys, or a JSON object.</param>
/// <param name="Options">The measurement and the tags.</param>
internal sealed record DictionaryRow(object Values, TsdbWriteOptions Options)
{
    private const string Subject = "row";
    private const double MaxExactInteger = 1L << 53;

    public static bool IsDictionary(object record) => record is IEnumerable<KeyValuePair<string, object?>> or IDictionary or JsonElement;

    /// <summary>Returns its line; the caller disposes it.</summary>
    /// <exception cref="ArgumentException">The options name no measurement, or a line cannot hold the row.</exception>
    public RecordLine Encode(WriteClock clock)
    {
        string measurement = Options.Measurement ?? throw new ArgumentException(
            $"A {Values.GetType().Name} has no measurement. Pass it to WriteRow or WriteRecordsAsync, with the option Measurement.");
        var line = RecordLine.Rent();
        if (!line.Measurement(measurement))
        {
            throw new ArgumentException(RecordLine.MeasurementRule);
        }

        SortedDictionary<string, object?> cells = Cells();
        cells.Remove(RecordProperty.TimeColumn, out object? time);
        foreach ((string name, object? value) in cells.Where(cell => Options.Tags.Contains(cell.Key)))
        {
            Require(line.Tag(RecordLine.KeyOf(name, "a key"), StoredValues.Tag(TagOf(value, name), Quoted(name))), name, RecordLine.TagRule);
        }

        line.StartFields();
        foreach ((string name, object? value) in cells.Where(cell => !Options.Tags.Contains(cell.Key)))
        {
            if (ValueOf(value, name) is { } present)
            {
                Require(line.Field(RecordLine.KeyOf(name, "a key"), StoredValues.Field(present, Quoted(name))), name, RecordLine.FieldRule);
            }
        }

        line.EndFields(Subject);
        line.End(TimeOf(ValueOf(time, RecordProperty.TimeColumn)) is { } own ? Timestamps.FromDateTimeOffset(own) : clock.NextNs(), Subject);
        return line;
    }

    /// <summary>Returns the hints on keys that look like a tag or the time, but are stored as fields.</summary>
    public IEnumerable<string> Hints() =>
        from name in Pairs().Select(pair => pair.Key)
        let meant = Options.Tags.Append(RecordProperty.TimeColumn).FirstOrDefault(known => IsSimilar(name, known))
        where meant is not null && !Options.Tags.Contains(name) && !Pairs().Any(pair => pair.Key == meant)
        select $"{Schema.QueryHint.Prefix}The key \"{name}\" of a row of {Options.Measurement} is stored as a field, because it is not \"{meant}\".";

    private static bool IsSimilar(string name, string known) => name != known && (name.Equals(known, StringComparison.OrdinalIgnoreCase)
        || (known == RecordProperty.TimeColumn && name.Equals("timestamp", StringComparison.OrdinalIgnoreCase)));

    private static string Quoted(string name) => $"\"{name}\"";

    private static void Require(bool isStored, string name, string rule)
    {
        if (!isStored)
        {
            throw new ArgumentException($"The value of {Quoted(name)} cannot be stored: {rule}.");
        }
    }

    // A double would turn a long identifier into an exponent.
    private static object? TagOf(object? value, string name) =>
        value is JsonElement { ValueKind: JsonValueKind.Number } number ? number.GetRawText() : ValueOf(value, name);

    // JSON writes the float 21 like an integer, so a number is a float unless that would round an integer.
    private static object? ValueOf(object? value, string name) => value switch
    {
        DBNull or JsonElement { ValueKind: JsonValueKind.Null or JsonValueKind.Undefined } => null,
        JsonElement { ValueKind: JsonValueKind.String } text => text.GetString(),
        JsonElement { ValueKind: JsonValueKind.True or JsonValueKind.False } flag => flag.GetBoolean(),
        JsonElement { ValueKind: JsonValueKind.Number } number when Math.Abs(number.GetDouble()) >= MaxExactInteger
            && System.Numerics.BigInteger.TryParse(number.GetRawText(), NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out var integer) =>
            integer > long.MaxValue && integer <= ulong.MaxValue ? (object)(ulong)integer : integer,
        JsonElement { ValueKind: JsonValueKind.Number } number => number.GetDouble(),
        JsonElement => throw new ArgumentException($"The value of {Quoted(name)} is a JSON object or array, but a row holds only single values."),
        _ => value,
    };

    private static DateTimeOffset? TimeOf(object? value) => value switch
    {
        null => null,
        DateTimeOffset time => time,
        DateTime time => ApiArguments.Time(time, Quoted(RecordProperty.TimeColumn)),
        string text when ValueCodec.Of(typeof(DateTime))!.FromCell(text) is DateTime { Kind: not DateTimeKind.Unspecified } time => time,
        _ => throw new ArgumentException(
            "The value of \"time\" must be a DateTimeOffset, a DateTime, or text such as 2026-01-02T12:00:00Z, with an offset and at most 7 decimals."),
    };

    private SortedDictionary<string, object?> Cells()
    {
        var cells = new SortedDictionary<string, object?>(StringComparer.Ordinal);
        foreach ((string name, object? value) in Pairs())
        {
            Require(cells.TryAdd(name, value), name, "the row has that key twice");
        }

        return cells;
    }

    private IEnumerable<KeyValuePair<string, object?>> Pairs() => Values switch
    {
        IEnumerable<KeyValuePair<string, object?>> pairs => pairs,
        IDictionary entries when entries.Keys.Cast<object>().All(key => key is string) =>
            entries.Keys.Cast<string>().Select(key => KeyValuePair.Create(key, entries[key])),
        JsonElement { ValueKind: JsonValueKind.Object } json =>
            json.EnumerateObject().Select(member => KeyValuePair.Create(member.Name, (object?)member.Value)),
        _ => throw new ArgumentException("A row must be a dictionary whose keys are strings, or a JSON object."),
    };
}
