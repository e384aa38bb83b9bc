using System.Text.Json;

namespace Tsdb.Import.Tables.Sources;

/// <summary>Reads what pandas writes with <c>orient="split"</c>, such as <c>{"columns":["v"],"index":[1713009600000],"data":[[1]]}</c>.</summary>
internal static class SplitFrame
{
    private const string Index = "index";

    /// <summary>Returns null for other objects, and for a frame whose rows are found without its index.</summary>
    /// <param name="members">The members of an object.</param>
    /// <param name="hasTimedRows">Returns true if the rows in an array are recognized by their own times.</param>
    public static IEnumerable<List<JsonMember>>? FindRows(List<JsonMember> members, Predicate<JsonMember> hasTimedRows)
    {
        if (!members.TrueForAll(member => member.Path is "columns" or "name" or Index or "data") || Member("data") is not { Length: > 0 } data)
        {
            return null;
        }

        JsonMember index = Member(Index);
        bool hasIndex = index.Length == data.Length;
        bool isIndexTime = hasIndex && (index with { Value = index.Value[0] }).Shape is TimeShape.Date or TimeShape.DateAndTime or TimeShape.Epoch;
        JsonMember columns = Member("columns");
        bool isFrame = columns.Length > 0 && data.Value[0].ValueKind == JsonValueKind.Array;
        if (!isIndexTime && (!isFrame || hasTimedRows(data)))
        {
            return null;
        }

        // A series has one value for each index, and a name that may be null.
        string[] names = isFrame ? [.. columns.Value.EnumerateArray().Select(name => name.ToString())] : [NameOf(Member("name").Value)];
        IEnumerable<List<JsonMember>> rows = data.Value.EnumerateArray().Select(row => isFrame ? JsonEnvelope.MembersOf(row, names) : [new(names[0], row)]);
        string indexName = isIndexTime && !names.Contains("time") ? "time" : Index;
        return hasIndex ? rows.Zip(index.Value.EnumerateArray(), (row, key) => (List<JsonMember>)[new(indexName, key), .. row]) : rows;

        JsonMember Member(string path) => members.Find(member => member.Path == path);

        static string NameOf(JsonElement name) => name.ToString() is { Length: > 0 } text ? text : "value";
    }
}
