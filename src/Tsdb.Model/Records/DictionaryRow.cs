using System.Collections;
using System.Globalization;
using System.Numerics;
using System.Text.Json;
using System.Text.Json.Nodes;
using Tsdb.Model.Duplicates;
using Tsdb.Model.Time;

namespace Tsdb.Model.Records;

/// <summary>A row whose columns are known only at run time. A key that is neither its time nor a tag of the options is a field.</summary>
/// <param name="Values">A dictionary with string keys, or a JSON object.</param>
/// <param name="Options">The measurement, the tags and the key of the time.</param>
internal sealed record DictionaryRow(object Values, TsdbWriteOptions Options)
{
    private const string Subject = "row";

    public static bool IsDictionary(object record) =>
        record is IEnumerable<KeyValuePair<string, object?>> or IDictionary or JsonElement or JsonDocument or JsonNode;

    /// <summary>Returns its line; the caller disposes it.</summary>
    /// <exception cref="ArgumentException">The options do not fit the row, or a line cannot hold it.</exception>
    public RecordLine Encode(WriteClock clock)
    {
        string measurement = Options.Measurement ?? throw new ArgumentException(
            $"A {Values.GetType().Name} has no measurement. Pass it to WriteRow or WriteRecordsAsync, with the option Measurement.");
        var line = RecordLine.Rent(RuleChoice.Checked(Options.ChosenDuplicates, "options"), namingType: null);
        if (!line.Measurement(measurement))
        {
            throw new ArgumentException(RecordLine.MeasurementRule);
        }

        SortedDictionary<string, object?> cells = Cells();
        CheckSpellingOfTags(cells);
        DateTimeOffset? time = RemoveTime(cells);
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
        line.End(time is { } own ? Timestamps.FromDateTimeOffset(own) : clock.NextNs());
        return line;
    }

    private static bool AreSimilar(string name, string other) =>
        name.Where(char.IsLetterOrDigit).Select(char.ToUpperInvariant).SequenceEqual(other.Where(char.IsLetterOrDigit).Select(char.ToUpperInvariant));

    private static bool MayBeTime(string name, object? value) => value switch
    {
        DateTimeOffset or DateTime or DateOnly => true,
        string { Length: >= 10 } text when text[4] == '-' && DateTimeOffset.TryParse(text, CultureInfo.InvariantCulture, out _) => true,
        string or int or uint or long or ulong or double or decimal => MappingChecks.IsNameOfTime(name) || MappingChecks.IsUnixTime(name, value),
        _ => false,
    };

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

    private static object? ValueOf(object? value, string name) => value switch
    {
        DBNull or JsonElement { ValueKind: JsonValueKind.Null or JsonValueKind.Undefined } => null,
        JsonElement { ValueKind: JsonValueKind.String } text => text.GetString(),
        JsonElement { ValueKind: JsonValueKind.True or JsonValueKind.False } flag => flag.GetBoolean(),
        JsonElement { ValueKind: JsonValueKind.Number } number => NumberOf(number),
        JsonElement or JsonNode => throw new ArgumentException($"The value of {Quoted(name)} is a JSON object or array, but a row holds only single values."),
        _ => value,
    };

    // An integer must not become a float: one ID of 0 would make floats of its whole column, and so round the 64-bit IDs in it.
    // The reverse does no harm: a column that has 21 and 21.5 is read as floats.
    private static object NumberOf(JsonElement number) => number switch
    {
        _ when number.TryGetInt64(out long signed) => signed,
        _ when number.TryGetUInt64(out ulong unsigned) => unsigned,
        _ when BigInteger.TryParse(number.GetRawText(), NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out BigInteger huge) => huge,
        _ => (object)number.GetDouble(),
    };

    // A node that was parsed has an element, and one that was built in code has the value that it was given.
    private static object? Unwrapped(object? value) => value switch
    {
        JsonValue node when node.TryGetValue(out JsonElement element) => element,
        JsonValue node => node.GetValue<object>(),
        _ => value,
    };

    private static DateTimeOffset TimeOf(object? value, string name) => value switch
    {
        DateTimeOffset time => time,
        DateTime time => ApiArguments.Time(time, Quoted(name)),
        DateOnly date => ApiArguments.Time(date),
        string text when ValueCodec.Of(typeof(DateTime))!.FromCell(text) is DateTime { Kind: not DateTimeKind.Unspecified } time => time,
        string text when ValueCodec.Of(typeof(DateOnly))!.FromCell(text) is DateOnly date => ApiArguments.Time(date),
        _ => throw new ArgumentException(
            $"The value of {Quoted(name)} must be a DateTimeOffset, a DateTime, a DateOnly, or text such as 2026-01-02T12:00:00Z, " +
            "with an offset and at most 7 decimals."),
    };

    // A tag may be absent. But with the tag device_id and the key deviceId, all devices would share one series.
    private void CheckSpellingOfTags(SortedDictionary<string, object?> cells)
    {
        foreach (string tag in Options.Tags.Where(tag => !cells.ContainsKey(tag)))
        {
            if (cells.Keys.FirstOrDefault(name => !Options.Tags.Contains(name) && AreSimilar(name, tag)) is { } similar)
            {
                throw new ArgumentException($"The row lacks the tag {Quoted(tag)}, but has the key {Quoted(similar)}. Spell it that way in the option Tags.");
            }
        }
    }

    /// <summary>Takes the time out of the cells. Returns null if the row gets the time of the write.</summary>
    private DateTimeOffset? RemoveTime(SortedDictionary<string, object?> cells)
    {
        string key = Options.TimeKey ?? RecordProperty.TimeColumn;
        if (key != RecordProperty.TimeColumn)
        {
            Require(!cells.ContainsKey(RecordProperty.TimeColumn), RecordProperty.TimeColumn, "only the row's time has that name, and TimeKey is another");
        }

        if (key is "")
        {
            return null;
        }

        cells.Remove(key, out object? cell);
        object? time = ValueOf(cell, key);
        if (time is not null || Options.TimeKey is not null)
        {
            return TimeOf(time, key);
        }

        string? date = cells.Keys.FirstOrDefault(name => !Options.Tags.Contains(name) && MayBeTime(name, ValueOf(cells[name], name)));
        return date is null ? null : throw new ArgumentException(
            $"The key {Quoted(date)} looks like a time, but the row has no key \"time\", and would get the time of the write. " +
            $"If it is the row's time, set the option TimeKey to {Quoted(date)}. If it is a field, set TimeKey to \"\".");
    }

    private SortedDictionary<string, object?> Cells()
    {
        var cells = new SortedDictionary<string, object?>(StringComparer.Ordinal);
        foreach ((string name, object? value) in Pairs())
        {
            Require(cells.TryAdd(name, Unwrapped(value)), name, "the row has that key twice");
        }

        return cells;
    }

    private IEnumerable<KeyValuePair<string, object?>> Pairs() => (Values is JsonDocument document ? document.RootElement : Values) switch
    {
        IEnumerable<KeyValuePair<string, object?>> pairs => pairs,
        IDictionary entries when entries.Keys.Cast<object>().All(key => key is string) =>
            entries.Keys.Cast<string>().Select(key => KeyValuePair.Create(key, entries[key])),
        JsonObject members => members.Select(member => KeyValuePair.Create(member.Key, (object?)member.Value)),
        JsonElement { ValueKind: JsonValueKind.Object } json =>
            json.EnumerateObject().Select(member => KeyValuePair.Create(member.Name, (object?)member.Value)),
        _ => throw new ArgumentException("A row must be a dictionary whose keys are strings, or a JSON object."),
    };
}
