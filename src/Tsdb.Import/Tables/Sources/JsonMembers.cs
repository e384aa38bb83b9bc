using System.Runtime.InteropServices;
using System.Text;
using System.Text.Json;

namespace Tsdb.Import.Tables.Sources;

/// <summary>A value within a JSON object, named by its path.</summary>
internal readonly record struct JsonMember(string Path, JsonElement Value)
{
    /// <summary>The path of the object that has it, with its final dot.</summary>
    public string Parent => Path[..(Path.LastIndexOf('.') + 1)];

    /// <summary>Its own name in snake case.</summary>
    public string Key => ColumnNames.Normalize(Path[Parent.Length..]);

    public int Length => Value.ValueKind == JsonValueKind.Array ? Value.GetArrayLength() : -1;

    public bool IsScalar => Value.ValueKind is not (JsonValueKind.Array or JsonValueKind.Object);

    public TimeShape Shape => Value.ValueKind is JsonValueKind.String or JsonValueKind.Number ? TimeShapes.Of(ToCell().ToString()) : TimeShape.None;

    /// <summary>Whether it could be the time of a row.</summary>
    public bool IsTime => Shape is TimeShape.Date or TimeShape.DateAndTime
        ? !ColumnNames.IsOtherTime(Key)
        : Shape == TimeShape.Epoch && ColumnNames.SuggestsTime(Key) && !ColumnNames.IsOtherTime(Key);

    public bool IsTimeOfReading => IsTime && ColumnNames.IsReadingTime(ColumnNames.Normalize(Path));

    public TableCell ToCell()
    {
        ReadOnlySpan<byte> text = JsonMarshal.GetRawUtf8Value(Value);
        return Value.ValueKind switch
        {
            JsonValueKind.Null => TableCell.Empty,
            JsonValueKind.Array or JsonValueKind.Object => new TableCell(text.ToArray(), CellKind.Array),
            JsonValueKind.Number => new TableCell(text.ToArray(), CellKind.Number),
            JsonValueKind.String => new TableCell(text.Contains((byte)'\\') ? Encoding.UTF8.GetBytes(Value.GetString()!) : text[1..^1].ToArray()),
            _ => new TableCell(text.ToArray()),
        };
    }
}

/// <summary>Flattens JSON objects.</summary>
internal static class JsonMembers
{
    /// <summary>An array of up to so many elements gives each a column.</summary>
    public const int MaxExpandedElements = 16;

    private const int MaxNameLength = 1024; // a path is copied into the name of each member below it

    /// <summary>Returns the scalars and arrays of a value. An object whose names are times stays whole.</summary>
    /// <exception cref="FormatException">It has too many, or a name is too long.</exception>
    public static List<JsonMember> Of(JsonElement value, string path = "")
    {
        List<JsonMember> members = [];
        Add(new JsonMember(path, value), members, expands: _ => false);
        return members;
    }

    /// <summary>Replaces short arrays by their elements.</summary>
    /// <inheritdoc cref="Of" path="/exception"/>
    public static List<JsonMember> Expand(List<JsonMember> members, Predicate<string> isColumn)
    {
        List<JsonMember> expanded = new(members.Count);
        foreach (JsonMember member in members)
        {
            Add(member, expanded, array => array.Length <= MaxExpandedElements && !isColumn(array.Path));
        }

        return expanded;
    }

    public static bool IsKeyedByTime(JsonElement value) => value.ValueKind == JsonValueKind.Object && value.GetPropertyCount() > 0
        && value.EnumerateObject().All(member => TimeShapes.Of(member.Name) is TimeShape.Epoch or TimeShape.Date or TimeShape.DateAndTime);

    private static void Add(JsonMember member, List<JsonMember> into, Predicate<JsonMember> expands)
    {
        if (into.Count == Csv.CsvColumns.MaxColumns || member.Path.Length > MaxNameLength)
        {
            throw new FormatException($"the object has over {Csv.CsvColumns.MaxColumns} members, or a name of over {MaxNameLength} characters");
        }

        if (member.IsScalar)
        {
            into.Add(member);
            return;
        }

        string prefix = member.Path is "" ? "" : member.Path + ".";
        if (member.Value.ValueKind == JsonValueKind.Object && !IsKeyedByTime(member.Value))
        {
            foreach (JsonProperty property in member.Value.EnumerateObject())
            {
                Add(new JsonMember(prefix + property.Name, property.Value), into, expands);
            }
        }
        else if (member.Length == 1 && HasOnlyArrays(member.Value[0]))
        {
            Add(member with { Value = member.Value[0] }, into, expands); // parallel arrays, wrapped once more
        }
        else if (member.Length >= 0 && expands(member))
        {
            foreach ((int index, JsonElement element) in member.Value.EnumerateArray().Index())
            {
                Add(new JsonMember($"{prefix}{index}", element), into, expands);
            }
        }
        else
        {
            into.Add(member);
        }
    }

    private static bool HasOnlyArrays(JsonElement value) =>
        value.ValueKind == JsonValueKind.Object && value.EnumerateObject().All(member => member.Value.ValueKind == JsonValueKind.Array);
}
