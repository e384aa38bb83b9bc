using System.Net;
using System.Text;
using System.Text.Json;

namespace Tsdb.Client.Transport;

/// <summary>A complete response.</summary>
internal sealed record ApiResponse(Uri Endpoint, HttpStatusCode Status, byte[] Body)
{
    private const int MaxQuotedBytes = 300;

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

    /// <summary>Describes a response that is not the expected one. It may come from a proxy, in any format.</summary>
    public TsdbRequestException ToError()
    {
        JsonElement? root = FindObject();
        string text = Encoding.UTF8.GetString(Body, 0, Math.Min(Body.Length, MaxQuotedBytes)).Trim();
        string message = Member("error") ?? FindMessagePackError() ?? $"Unexpected status {(int)Status} from {Endpoint}{(text.Length > 0 ? $": {text}" : "")}";
        return new TsdbRequestException(message, Status, Member("errorType"));

        string? Member(string name) =>
            root is { } json && json.TryGetProperty(name, out JsonElement value) && value.ValueKind == JsonValueKind.String ? value.GetString() : null;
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
