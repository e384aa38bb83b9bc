using System.Globalization;
using System.Text.Json;
using System.Text.RegularExpressions;

namespace Tsdb.Testing.Influx;

/// <summary>Compares responses with those of InfluxDB, by the rules of the recorded cases.</summary>
/// <param name="floatsAreMarked">True if a float must not look like an integer, which JSON allows and MessagePack does not.</param>
public sealed partial class InfluxComparison(bool floatsAreMarked)
{
    private const string DatabaseNotFound = "database not found";

    /// <summary>Compares CSV cell by cell.</summary>
    public static bool CsvMatches(string expected, string actual) =>
        Pairwise(CsvCell().Matches(expected).ToArray(), CsvCell().Matches(actual).ToArray(), (one, other) => one.Value == other.Value
            || (one.Groups["end"].Value == other.Groups["end"].Value && one.Groups["cell"].Value.Contains('.', StringComparison.Ordinal)
                && double.TryParse(one.Groups["cell"].Value, CultureInfo.InvariantCulture, out double left)
                && double.TryParse(other.Groups["cell"].Value, CultureInfo.InvariantCulture, out double right) && AreClose(left, right)));

    /// <summary>Compares sequences of documents.</summary>
    public bool Matches(JsonElement[] expected, JsonElement[] actual) => Pairwise(expected, actual, Matches);

    private static bool Pairwise<T>(T[] expected, T[] actual, Func<T, T, bool> matches) =>
        expected.Length == actual.Length && expected.Zip(actual).All(pair => matches(pair.First, pair.Second));

    private static bool AreClose(double one, double other) => Math.Abs(one - other) <= Math.Max(1e-12, 1e-9 * Math.Max(Math.Abs(one), Math.Abs(other)));

    private static bool IsFloat(JsonElement number) => number.GetRawText().AsSpan().ContainsAny(".eE");

    private static JsonElement[] Items(JsonElement array) => [.. array.EnumerateArray()];

    private static Dictionary<string, JsonElement> Members(JsonElement value) => value.EnumerateObject()
        .Where(member => member.Name != "messages" && member.Value.GetRawText() is not ("[]" or "{}" or "null"))
        .ToDictionary(member => member.Name, member => member.Value);

    private bool Matches(JsonElement expected, JsonElement actual) => expected.ValueKind == actual.ValueKind && expected.ValueKind switch
    {
        JsonValueKind.Object => ObjectMatches(Members(expected), Members(actual)),
        JsonValueKind.Array => Matches(Items(expected), Items(actual)),
        JsonValueKind.String => expected.GetString() == actual.GetString(),
        JsonValueKind.Number when IsFloat(expected) => (IsFloat(actual) || !floatsAreMarked) && AreClose(expected.GetDouble(), actual.GetDouble()),
        _ => expected.GetRawText() == actual.GetRawText(),
    };

    private bool ObjectMatches(Dictionary<string, JsonElement> expected, Dictionary<string, JsonElement> actual) =>
        expected.Count == actual.Count && expected.All(member => actual.TryGetValue(member.Key, out JsonElement value) && member.Key switch
        {
            "error" => !$"{member.Value}".Contains(DatabaseNotFound, StringComparison.Ordinal)
                || $"{value}".Contains(DatabaseNotFound, StringComparison.Ordinal),
            "values" when expected["columns"][0].GetString() == "time" => RowsMatch(Items(member.Value), Items(value)),
            _ => Matches(member.Value, value),
        });

    // Rows with the same time may be in any order.
    private bool RowsMatch(JsonElement[] expected, JsonElement[] actual)
    {
        if (!Pairwise(expected, actual, (one, other) => Matches(one[0], other[0])))
        {
            return false;
        }

        List<JsonElement> unmatched = [.. actual];
        foreach (JsonElement row in expected)
        {
            if (unmatched.FindIndex(other => Matches(row, other)) is not (>= 0 and int index))
            {
                return false;
            }

            unmatched.RemoveAt(index);
        }

        return true;
    }

    [GeneratedRegex("""(?<cell>"(?:[^"]|"")*"|[^,\n]*)(?<end>,|\n|$)""")]
    private static partial Regex CsvCell();
}
