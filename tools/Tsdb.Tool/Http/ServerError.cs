using System.Text.Json;

namespace Tsdb.Tool.Http;

/// <summary>An error response of the server, or of a proxy in front of it.</summary>
/// <param name="Response">The response.</param>
/// <param name="Reason">The server's message, or else the start of the body.</param>
/// <param name="IsFromApi">True if the body is the JSON of an API error.</param>
/// <param name="IsQueryTimeout">True if a query timed out. It has the status of a busy server, but would time out again.</param>
internal sealed record ServerError(HttpResponseMessage Response, string Reason, bool IsFromApi = false, bool IsQueryTimeout = false)
{
    private const int MaxQuotedChars = 1000;

    public static async Task<ServerError> ReadAsync(HttpResponseMessage response, CancellationToken cancellationToken)
    {
        string body = (await response.Content.ReadAsStringAsync(cancellationToken)).Trim();
        try
        {
            if (JsonElement.Parse(body) is { ValueKind: JsonValueKind.Object } json && json.TryGetProperty("error", out JsonElement error))
            {
                return new ServerError(response, $"{error}", IsFromApi: true, json.TryGetProperty("errorType", out JsonElement type) && $"{type}" == "timeout");
            }
        }
        catch (JsonException)
        {
            // Plain text, or the page of a proxy.
        }

        return new ServerError(response, body.Length <= MaxQuotedChars ? body : $"{body[..MaxQuotedChars]}…");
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
