using System.Text.Json;
using Tsdb.AspNetCore.Transport.Requests;
using Tsdb.Model.Schema;

namespace Tsdb.AspNetCore.Endpoints.Influx;

/// <summary>Reads <c>params</c>, the JSON object with the values of a query's <c>$name</c> placeholders.</summary>
internal static class BoundParameters
{
    /// <summary>Returns the values; null if there is no text.</summary>
    /// <exception cref="RequestException">The text is not an object of strings, numbers and Booleans.</exception>
    public static Dictionary<string, FieldValue>? Parse(string? json)
    {
        if (json is null)
        {
            return null;
        }

        try
        {
            using var document = JsonDocument.Parse(json);
            var values = new Dictionary<string, FieldValue>();
            if (document.RootElement.ValueKind is not (JsonValueKind.Object or JsonValueKind.Null))
            {
                throw Invalid("expected a JSON object");
            }

            if (document.RootElement.ValueKind == JsonValueKind.Object)
            {
                // Clients send whole settings objects. A null is an error only if the query uses it, as a missing parameter.
                foreach (JsonProperty member in document.RootElement.EnumerateObject().Where(member => member.Value.ValueKind != JsonValueKind.Null))
                {
                    values[member.Name] = ValueOf(member);
                }
            }

            return values;
        }
        catch (Exception error) when (error is JsonException or InvalidOperationException) // the latter for a lone surrogate
        {
            throw Invalid(error.Message);
        }
    }

    private static FieldValue ValueOf(JsonProperty member) => member.Value switch
    {
        { ValueKind: JsonValueKind.String } text => FieldValue.From(text.GetString()),
        { ValueKind: JsonValueKind.True or JsonValueKind.False } flag => FieldValue.From(flag.GetBoolean()),
        { ValueKind: JsonValueKind.Number } number when number.TryGetInt64(out long integer) => FieldValue.From(integer),
        { ValueKind: JsonValueKind.Number } number when number.TryGetUInt64(out ulong integer) => FieldValue.From(integer),
        { ValueKind: JsonValueKind.Number } number when number.TryGetDouble(out double real) && double.IsFinite(real) => FieldValue.From(real),
        _ => throw Invalid($"{member.Name} must be a string, a finite number or a Boolean"),
    };

    private static RequestException Invalid(string reason) => new(StatusCodes.Status400BadRequest, $"error parsing query parameters: {reason}");
}
