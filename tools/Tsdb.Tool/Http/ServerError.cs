using System.Net;
using System.Text.Json;

namespace Tsdb.Tool.Http;

/// <summary>An error response of the server, or of a proxy in front of it.</summary>
/// <param name="Response">The response.</param>
/// <param name="Reason">The server's message, or else the start of the body.</param>
/// <param name="IsFromApi">True if the body is the JSON of an API error.</param>
/// <param name="IsQueryTimeout">True if a query timed out. It has the status of a busy server, but would time out again.</param>
internal sealed record ServerError(HttpResponseMessage Response, string Reason, bool IsFromApi = false, bool IsQueryTimeout = false)
{
    /// <summary>The reason for a response that the server would not send.</summary>
    public const string Foreign = "this is not the answer of a TsdbServer; check the URL, and any proxy or sign-in in front of the server";

    private const int MaxQuotedChars = 1000;

    /// <summary>Returns true for HTML, which no API returns.</summary>
    public static bool IsPage(HttpResponseMessage response) => response.Content.Headers.ContentType?.MediaType == "text/html";

    /// <summary>Parses a body that should be a JSON object; returns null if it is none.</summary>
    public static JsonElement? FindObject(string body)
    {
        try
        {
            return JsonElement.Parse(body) is { ValueKind: JsonValueKind.Object } json ? json : null;
        }
        catch (JsonException)
        {
            return null;
        }
    }

    public static async Task<ServerError> ReadAsync(HttpResponseMessage response, CancellationToken cancellationToken)
    {
        if (response.Headers.Location is { } location)
        {
            return new ServerError(response, $"the redirect to {location.OriginalString.Split('?')[0]} is not followed; check the URL, and any sign-in");
        }

        if (IsPage(response))
        {
            return new ServerError(response, $"a web page, so {Foreign}");
        }

        string body = (await response.Content.ReadAsStringAsync(cancellationToken)).Trim();
        return FindObject(body) is { } json && json.TryGetProperty("error", out JsonElement error)
            ? new ServerError(response, $"{error}", IsFromApi: true, json.TryGetProperty("errorType", out JsonElement type) && $"{type}" == "timeout")
            : new ServerError(response, body.Length <= MaxQuotedChars ? body : $"{body[..MaxQuotedChars]}…");
    }

    /// <summary>Checks the response to a change that has no result.</summary>
    /// <exception cref="HttpRequestException">It is not the acknowledgment, status 204.</exception>
    public static async Task ThrowUnlessAcknowledgedAsync(HttpResponseMessage response, CancellationToken cancellationToken)
    {
        await ThrowIfFailedAsync(response, cancellationToken);
        if (response.StatusCode != HttpStatusCode.NoContent)
        {
            throw new ServerError(response, Foreign).ToException();
        }
    }

    /// <exception cref="HttpRequestException">The response is an error.</exception>
    public static async Task ThrowIfFailedAsync(HttpResponseMessage response, CancellationToken cancellationToken)
    {
        if (!response.IsSuccessStatusCode)
        {
            throw (await ReadAsync(response, cancellationToken)).ToException();
        }
    }

    /// <summary>Describes the error with its status and its address, but without the parameters, which may hold a password.</summary>
    public HttpRequestException ToException()
    {
        string? address = Response.RequestMessage?.RequestUri?.GetComponents(UriComponents.SchemeAndServer | UriComponents.Path, UriFormat.UriEscaped);
        return new($"{address ?? "The server"} returned {(int)Response.StatusCode} {Response.ReasonPhrase}: {Reason}", inner: null, Response.StatusCode);
    }
}
