using System.Globalization;
using System.Text.Json;

namespace Tsdb.AspNetCore.Dashboards;

/// <summary>Reads JSON whose members are missing or change their type between Grafana's versions. Anything unexpected reads as absent.</summary>
internal static class LenientJson
{
    public static JsonElement Member(this JsonElement value, params ReadOnlySpan<string> path)
    {
        foreach (string name in path)
        {
            value = value.ValueKind == JsonValueKind.Object && value.TryGetProperty(name, out JsonElement member) ? member : default;
        }

        return value;
    }

    public static JsonElement[] Items(this JsonElement value) => value.ValueKind == JsonValueKind.Array ? [.. value.EnumerateArray()] : [];

    public static JsonProperty[] Members(this JsonElement value) => value.ValueKind == JsonValueKind.Object ? [.. value.EnumerateObject()] : [];

    /// <summary>Returns any string, or the text of a number.</summary>
    public static string? Scalar(this JsonElement value) => value.ValueKind is JsonValueKind.String or JsonValueKind.Number ? value.ToString() : null;

    /// <summary>Returns a string unless it is blank.</summary>
    public static string? Text(this JsonElement value) =>
        value.ValueKind == JsonValueKind.String && value.GetString() is var text && !string.IsNullOrWhiteSpace(text) ? text : null;

    /// <summary>Returns a finite number, which may be written as a string.</summary>
    public static double? Number(this JsonElement value) =>
        double.TryParse(value.ValueKind == JsonValueKind.Number ? value.GetRawText() : value.Text(), CultureInfo.InvariantCulture, out double number)
        && double.IsFinite(number) ? number : null;

    public static bool IsTrue(this JsonElement value) => value.ValueKind == JsonValueKind.True;

    public static bool? Flag(this JsonElement value) => value.ValueKind is JsonValueKind.True or JsonValueKind.False ? value.GetBoolean() : null;

    public static bool IsSameAs(this JsonElement value, JsonElement other) =>
        value.ValueKind != default && other.ValueKind != default && JsonElement.DeepEquals(value, other);
}
