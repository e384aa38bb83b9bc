using System.Globalization;
using System.Text.Json;
using Tsdb.Model.Schema;

namespace Tsdb.Client.Reading;

/// <summary>Formats <c>params</c>, the values of the placeholders of InfluxQL or SQL.</summary>
internal static class ParameterJson
{
    public static string Of(Dictionary<string, BoundValue> values) =>
        $"{{{string.Join(',', values.Select(value => $"{Quoted(value.Key)}:{Json(value.Value)}"))}}}";

    public static string Quoted(string text) => $"\"{JsonEncodedText.Encode(text)}\"";

    private static string Json(BoundValue value) => value switch
    {
        BoundDuration duration => $"{{\"duration\":{Quoted(duration.Text)}}}",
        BoundRegex regex => $"{{\"regex\":{Quoted(regex.Pattern)}}}",
        BoundList list => $"[{string.Join(',', list.Items.Select(Json))}]",
        _ => Json(((BoundScalar)value).Value),
    };

    // With an exponent, a whole float stays a float.
    private static string Json(FieldValue value) => value.Type switch
    {
        FieldType.None => "null",
        FieldType.Text => Quoted(value.AsString()),
        FieldType.Float64 => value.AsDouble().ToString("E16", CultureInfo.InvariantCulture),
        _ => value.ToString(),
    };
}
