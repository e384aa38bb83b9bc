using System.ComponentModel;
using System.Text.Json;
using System.Text.Json.Serialization;
using Tsdb.Model.Labels;

namespace Tsdb;

/// <summary>Converts labels to and from an array of objects with a name and a value. It is public for generated serializers.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class LabelSetJsonConverter : JsonConverter<LabelSet>
{
    /// <inheritdoc/>
    public override LabelSet Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options)
    {
        try
        {
            return LabelSet.Of(
                [.. JsonElement.ParseValue(ref reader).EnumerateArray().Select(label => (Text(label, nameof(Label.Name)), Text(label, nameof(Label.Value))))]);
        }
        catch (Exception error) when (error is InvalidOperationException or ArgumentException)
        {
            throw new JsonException("Expected an array of labels, each with a distinct name and a value.", error);
        }

        static string Text(JsonElement label, string name) =>
            label.EnumerateObject().Single(member => member.Name.Equals(name, StringComparison.OrdinalIgnoreCase)).Value.GetString()!;
    }

    /// <inheritdoc/>
    public override void Write(Utf8JsonWriter writer, LabelSet value, JsonSerializerOptions options)
    {
        ArgumentNullException.ThrowIfNull(writer);
        ArgumentNullException.ThrowIfNull(value);
        writer.WriteStartArray();
        foreach (Label label in value)
        {
            writer.WriteStartObject();
            writer.WriteString(Named(nameof(Label.Name)), label.Name);
            writer.WriteString(Named(nameof(Label.Value)), label.Value);
            writer.WriteEndObject();
        }

        writer.WriteEndArray();

        string Named(string name) => options.PropertyNamingPolicy?.ConvertName(name) ?? name;
    }
}
