using System.Text.Json;
using System.Text.Json.Serialization;

namespace Tsdb.Embedded.Charts.Macros;

internal enum ChartLanguage
{
    PromQl,
    InfluxQL,
    Sql,
}

/// <summary>What a variable of a dashboard stands for: some values, or a regular expression for all of them.</summary>
/// <param name="Name">The name, without the dollar sign.</param>
/// <param name="Values">The selected values.</param>
/// <param name="Pattern">The regular expression of All.</param>
/// <param name="IsLiteral">False for free text and a constant, which may be regular expressions themselves.</param>
/// <param name="IsMultiple">True if several values can be selected.</param>
/// <param name="Options">Set to select whatever this lists when the chart is computed.</param>
internal sealed record ChartVariable(
    string Name, string[] Values, string? Pattern = null, bool IsLiteral = true, bool IsMultiple = false, OptionSource? Options = null)
{
    [JsonIgnore]
    public bool HasSeveral => Pattern is not null || Values.Length > 1;

    /// <summary>Reads a JSON array, in which a variable follows those that its options depend on.</summary>
    /// <exception cref="JsonException">The text is not such an array.</exception>
    public static ChartVariable[] Parse(string? json) => JsonSerializer.Deserialize(json ?? "[]", ChartJson.Default.ChartVariableArray) is { } all
        && all.All(one => one is not null && !one.Values.Contains(null!))
            ? all
            : throw new JsonException("a variable or a value is null");
}

/// <summary>Where the values that a variable offers come from: those of a label in some series, or the rows of a statement.</summary>
internal sealed record OptionSource(string? Label = null, string? Match = null, string? Query = null, string? Language = null, string? Regex = null);

[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase, RespectNullableAnnotations = true, RespectRequiredConstructorParameters = true)]
[JsonSerializable(typeof(ChartVariable[]))]
internal sealed partial class ChartJson : JsonSerializerContext;
