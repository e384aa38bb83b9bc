using System.Net;
using System.Text;
using System.Text.Json;

namespace Tsdb.Client.Transport;

/// <summary>A response.</summary>
internal sealed record ApiResponse(Uri Endpoint, HttpStatusCode Status, byte[] Body)
{
    private const int MaxQuotedBytes = 300;

    /// <summary>The result of a streamed request, in place of <see cref="Body"/>. The receiver disposes it.</summary>
    public Stream? Stream { get; init; }

    /// <summary>Returns true if the response has the form in which the server answers a request, unlike that of a proxy or of a wrong path.</summary>
    /// <remarks>It relies only on what the servers of all releases send.</remarks>
    public bool IsFromServer(ApiRequest request, HttpResponseMessage message) => (int)Status switch
    {
        204 => request.HasNoResult,
        200 => !request.HasNoResult && (request.IsInflux ? message.Content.Headers.ContentType?.MediaType == request.Accept : FindText("status") == "success"),
        < 400 => false,
        413 when request.IsWrite => true, // also from a proxy: one record that is too large would hold back all later ones
        _ when request.IsInflux => message.Headers.Contains("X-Influxdb-Error"),
        _ => FindText("status") == "error" && FindText("errorType") is not (null or "not_found"),
    };

    /// <summary>Describes a response for which <see cref="IsFromServer"/> is false.</summary>
    public TsdbRequestException ToForeignError() => new(
        $"The response with status {(int)Status} is not from TsdbServer's API: check the URL, and any proxy or authentication in front of it{Quote()}",
        Status);

    /// <summary>The body if it is a JSON object; otherwise null. Parses it on each call.</summary>
    public JsonElement? FindObject()
    {
        try
        {
            return JsonElement.Parse(Body) is { ValueKind: JsonValueKind.Object } root ? root : null;
        }
        catch (JsonException)
        {
            return null;
        }
    }

    /// <summary>Describes a response that is not the expected one.</summary>
    public TsdbRequestException ToError()
    {
        string message = FindText("error") ?? FindMessagePackError() ?? $"Unexpected status {(int)Status} from {Endpoint}{Quote()}";
        return new TsdbRequestException(message, Status, FindText("errorType"));
    }

    /// <summary>Parses the body of a response with status 200.</summary>
    /// <exception cref="TsdbRequestException">It has another status, or is malformed.</exception>
    public T Read<T>(Func<byte[], T> parse)
    {
        try
        {
            return Status == HttpStatusCode.OK ? parse(Body) : throw ToError();
        }
        catch (Exception error) when (error is JsonException or FormatException or InvalidOperationException or KeyNotFoundException or ArgumentException
            or InvalidCastException or IndexOutOfRangeException or OverflowException)
        {
            throw new TsdbRequestException($"The response from {Endpoint} is not one of TsdbServer; check the URL. {error.Message}", Status, cause: error);
        }
    }

    /// <summary>Parses the JSON body of a response with status 200.</summary>
    /// <exception cref="TsdbRequestException">It has another status, or is malformed.</exception>
    public T ReadJson<T>(Func<JsonElement, T> parse) => Read(body =>
    {
        using var document = JsonDocument.Parse(body);
        return parse(document.RootElement);
    });

    private string Quote() => Encoding.UTF8.GetString(Body, 0, Math.Min(Body.Length, MaxQuotedBytes)).Trim() is { Length: > 0 } text ? $": {text}" : "";

    // Reads a JSON object only up to the member, since a large result follows its status.
    private string? FindText(string name)
    {
        try
        {
            var json = new Utf8JsonReader(Body);
            for (json.Read(); json.Read() && json.TokenType == JsonTokenType.PropertyName; json.Skip())
            {
                if (json.ValueTextEquals(name))
                {
                    return json.Read() ? json.GetString() : null;
                }
            }

            return null;
        }
        catch (Exception error) when (error is JsonException or InvalidOperationException)
        {
            return null;
        }
    }

    private string? FindMessagePackError()
    {
        try
        {
            return (MessagePack.Decode(Body) as Dictionary<string, object?>)?.GetValueOrDefault("error") as string;
        }
        catch (Exception error) when (error is FormatException or InvalidCastException or ArgumentException)
        {
            return null;
        }
    }
}
