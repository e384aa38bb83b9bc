using System.Text.Json;

namespace Tsdb.Testing.Influx;

/// <summary>Compares two responses of <c>/query</c>.</summary>
/// <remarks>Integers must be equal. Rows with the same time may be in any order. An error must be in the same place, but its text is not compared.</remarks>
/// <param name="tolerance">The relative error that floats may have.</param>
internal sealed class InfluxComparer(double tolerance)
{
    private const double MinMagnitude = 1e-3; // a difference of larger numbers has their rounding errors

    /// <summary>Describes the first difference; null if there is none.</summary>
    public string? Difference(JsonElement ours, JsonElement theirs) =>
        ErrorDifference(ours, theirs) ?? ListDifference(ours, theirs, "results", ResultDifference);

    private string? ResultDifference(JsonElement ours, JsonElement theirs) =>
        ErrorDifference(ours, theirs) ?? ListDifference(ours, theirs, "series", SeriesDifference);

    private static string? ErrorDifference(JsonElement ours, JsonElement theirs) =>
        (Member(ours, "error"), Member(theirs, "error")) switch
        {
            ({ } error, null) => $"unexpected error: {error}",
            (null, { } error) => $"missing error: {error}",
            _ => null,
        };

    private static string? ListDifference(JsonElement ours, JsonElement theirs, string name, Func<JsonElement, JsonElement, string?> difference)
    {
        (JsonElement[] actual, JsonElement[] expected) = (Items(ours, name), Items(theirs, name));
        return actual.Length != expected.Length
            ? $"{actual.Length} {name} instead of {expected.Length}"
            : actual.Zip(expected, difference).FirstOrDefault(text => text is not null);
    }

    private string? SeriesDifference(JsonElement ours, JsonElement theirs)
    {
        if (Heading(ours) != Heading(theirs))
        {
            return $"series {Heading(ours)} instead of {Heading(theirs)}";
        }

        (JsonElement[] actual, JsonElement[] expected) = (Items(ours, "values"), Items(theirs, "values"));
        bool hasTime = Items(theirs, "columns") is [var first, ..] && first.ValueEquals("time");
        for (int i = 0; i < Math.Min(actual.Length, expected.Length); i++)
        {
            int match = i;
            while (!AreEqual(actual[match], expected[i]))
            {
                if (!hasTime || ++match == actual.Length || !AreEqual(actual[match][0], actual[i][0]))
                {
                    return $"{Heading(ours)}, row {i}: {actual[i]} instead of {expected[i]}";
                }
            }

            (actual[i], actual[match]) = (actual[match], actual[i]);
        }

        return actual.Length == expected.Length ? null : $"{Heading(ours)}: {actual.Length} rows instead of {expected.Length}";
    }

    private static string Heading(JsonElement series)
    {
        IEnumerable<string> tags = Member(series, "tags")?.EnumerateObject().Select(tag => $"{tag.Name}={tag.Value}").Order(StringComparer.Ordinal)
            ?? Enumerable.Empty<string>();
        return $"{Member(series, "name")}{{{string.Join(',', tags)}}} ({string.Join(", ", Items(series, "columns"))})";
    }

    private bool AreEqual(JsonElement ours, JsonElement theirs) => ours.ValueKind == theirs.ValueKind && ours.ValueKind switch
    {
        JsonValueKind.Array => ours.GetArrayLength() == theirs.GetArrayLength() && ours.EnumerateArray().Zip(theirs.EnumerateArray(), AreEqual).All(x => x),
        JsonValueKind.String => ours.GetString() == theirs.GetString(),
        JsonValueKind.Number when IsInteger(ours) && IsInteger(theirs) => ours.GetDecimal() == theirs.GetDecimal(),
        JsonValueKind.Number => Math.Abs(ours.GetDouble() - theirs.GetDouble()) <= tolerance * Math.Max(MinMagnitude, Math.Abs(theirs.GetDouble())),
        _ => true,
    };

    private static bool IsInteger(JsonElement number) => number.TryGetInt64(out _) || number.TryGetUInt64(out _);

    private static JsonElement? Member(JsonElement parent, string name) => parent.TryGetProperty(name, out JsonElement member) ? member : null;

    private static JsonElement[] Items(JsonElement parent, string name) => Member(parent, name) is { } list ? [.. list.EnumerateArray()] : [];
}
