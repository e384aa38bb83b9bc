using System.Text.Json;
using Tsdb.AspNetCore.Transport.Requests;
using Tsdb.Model.Schema;

namespace Tsdb.AspNetCore.Endpoints.Influx;

/// <summary>Reads <c>params</c>, the JSON object with the values of a query's <c>$name</c> placeholders.</summary>
internal static class BoundParameters
{
    public const string Description = "A JSON object with the values of placeholders such as $host: strings, numbers, Booleans, arrays of those for IN, " +
        """{"duration":"5m"} or {"regex":"^web"}.""";

    /// <summary>Returns the lookup of the values; null if there is no text.</summary>
    /// <exception cref="RequestException">The text is not an object of valid values.</exception>
    public static Func<string, BoundValue?>? Parse(string? json, bool allowsNull = false)
    {
        if (json is null)
        {
            return null;
        }

        try
        {
            using var document = JsonDocument.Parse(json);
            var values = new Dictionary<string, BoundValue>();
            if (document.RootElement.ValueKind is not (JsonValueKind.Object or JsonValueKind.Null))
            {
                throw Invalid("expected a JSON object");
            }

            if (document.RootElement.ValueKind == JsonValueKind.Object)
            {
                // Clients send whole settings objects. Where null is no value, it is an error only if the query uses it, as a missing parameter.
                foreach (JsonProperty member in document.RootElement.EnumerateObject())
                {
                    if (allowsNull || member.Value.ValueKind != JsonValueKind.Null)
                    {
                        values[member.Name] = ValueOf(member, allowsNull);
                    }
                }
            }

            return values.GetValueOrDefault;
        }
        catch (Exception error) when (error is JsonException or InvalidOperationException) // the latter for a lone surrogate
        {
            throw Invalid(error.Message);
        }
    }

    private static BoundValue ValueOf(JsonProperty member, bool allowsNull) => member.Value.ValueKind switch
    {
        JsonValueKind.Array => new BoundList([.. member.Value.EnumerateArray().Select(item => ScalarOf(item, $"each item of {member.Name}", allowsNull))]),
        JsonValueKind.Object => TypedValueOf(member),
        _ => new BoundScalar(ScalarOf(member.Value, member.Name, allowsNull)),
    };

    // As in InfluxDB, the only key of an object is the type of its value.
    private static BoundValue TypedValueOf(JsonProperty member) => member.Value.EnumerateObject().ToArray() switch
    {
        [{ Name: "regex", Value: { ValueKind: JsonValueKind.String } pattern }] => new BoundRegex(pattern.GetString()!),
        [{ Name: "duration", Value: { ValueKind: JsonValueKind.String } text }] => new BoundDuration(text.GetString()!),
        [{ Name: "duration", Value: { ValueKind: JsonValueKind.Number } number }] when number.TryGetInt64(out long lengthNs) => BoundDuration.Of(lengthNs),
        _ => throw Invalid($$"""the object {{member.Name}} must have the form {"duration":"5m"} or {"regex":"^web"}"""),
    };

    private static FieldValue ScalarOf(JsonElement value, string name, bool allowsNull) => value switch
    {
        { ValueKind: JsonValueKind.Null } when allowsNull => default,
        { ValueKind: JsonValueKind.String } text => FieldValue.From(text.GetString()),
        { ValueKind: JsonValueKind.True or JsonValueKind.False } flag => FieldValue.From(flag.GetBoolean()),
        { ValueKind: JsonValueKind.Number } number when number.TryGetInt64(out long integer) => FieldValue.From(integer),
        { ValueKind: JsonValueKind.Number } number when number.TryGetUInt64(out ulong integer) => FieldValue.From(integer),
        { ValueKind: JsonValueKind.Number } number when number.TryGetDouble(out double real) && double.IsFinite(real) => FieldValue.From(real),
        _ => throw Invalid($"{name} must be a string, a finite number or a Boolean"),
    };

    private static RequestException Invalid(string reason) => new(StatusCodes.Status400BadRequest, $"error parsing query parameters: {reason}");
}
