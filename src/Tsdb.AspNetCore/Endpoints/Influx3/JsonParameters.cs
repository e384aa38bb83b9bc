using System.Text.Json;
using Microsoft.Extensions.Primitives;
using Tsdb.AspNetCore.Configuration;
using Tsdb.AspNetCore.Transport.Requests;
using Tsdb.Ingest;

namespace Tsdb.AspNetCore.Endpoints.Influx3;

/// <summary>Reads a request's parameters from a JSON object: the body of a POST, or the ticket of a Flight call.</summary>
internal static class JsonParameters
{
    private const int ParsingFactor = 12; // the document's index, and the members in UTF-16

    /// <summary>Reads a body, whatever its content type.</summary>
    /// <exception cref="RequestException">It is not a JSON object.</exception>
    public static async Task<RequestParameters> ReadBodyAsync(HttpContext context, long maxBytes)
    {
        using PooledBytes body = await ReadAsync(context, maxBytes);
        return Parse(context, body.Memory, name => name, "The body must be a JSON object with the parameters");
    }

    /// <summary>Reads the bytes of a body.</summary>
    public static async Task<PooledBytes> ReadAsync(HttpContext context, long maxBytes)
    {
        await using RequestBody body = await RequestBody.OpenAsync(context, maxBytes, HttpSettings.MaxRequestBytes);
        return await PooledBytes.ReadAsync(context, body.Reader, maxBytes) ?? throw new RequestTooLargeException(maxBytes, HttpSettings.MaxRequestBytes.Key);
    }

    /// <summary>Makes the members of an object, under new names, the parameters of the request.</summary>
    /// <exception cref="RequestException">It is not a JSON object; the message starts with the expectation.</exception>
    public static RequestParameters Parse(HttpContext context, ReadOnlyMemory<byte> json, Func<string, string> nameOf, string expectation)
    {
        RequestMemory.Of(context).Reserve((long)json.Length * ParsingFactor);
        var fields = new Dictionary<string, StringValues>(StringComparer.OrdinalIgnoreCase);
        try
        {
            using var document = JsonDocument.Parse(json);
            foreach (JsonProperty member in document.RootElement.EnumerateObject().Where(member => member.Value.ValueKind != JsonValueKind.Null))
            {
                if (!fields.TryAdd(nameOf(member.Name), member.Value.ValueKind == JsonValueKind.String ? member.Value.GetString() : member.Value.GetRawText()))
                {
                    throw RequestException.InvalidParameter(member.Name, "it is repeated");
                }
            }
        }
        catch (Exception error) when (error is JsonException or InvalidOperationException) // the latter for another kind of value, or invalid Unicode
        {
            throw new RequestException(StatusCodes.Status400BadRequest, $"{expectation}: {error.Message}");
        }

        return RequestParameters.WithBody(context, new FormCollection(fields));
    }
}
