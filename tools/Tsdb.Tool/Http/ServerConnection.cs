using System.Net;
using System.Net.Http.Headers;
using System.Text.Json;
using Microsoft.Extensions.Http.Resilience;
using Polly;
using Tsdb.Model.Hashing;

namespace Tsdb.Tool.Http;

/// <summary>The credentials, timeouts and retries of all requests to a server.</summary>
internal static class ServerConnection
{
    /// <summary>The environment variable with the access token.</summary>
    public const string TokenVariable = "TSDB_TOKEN";

    /// <summary>The environment variable with the tenant.</summary>
    public const string TenantVariable = "TSDB_TENANT";

    private const int MaxRetries = 30; // a full disk lasts longer than a write burst
    private const int MaxReconnects = 3;

    /// <summary>The timeout of an ordinary request.</summary>
    public static TimeSpan DefaultTimeout { get; } = TimeSpan.FromSeconds(30);

    /// <summary>Identifies the tenant or token, so that one tenant's work is not resumed for another.</summary>
    public static string Caller => SelectedTenant ?? (Environment.GetEnvironmentVariable(TokenVariable) is { Length: > 0 } token
        ? Convert.ToHexStringLower(PortableSha256.OfText(token))
        : "");

    /// <summary>The tenant that was named in either way; null for none.</summary>
    public static string? SelectedTenant => Environment.GetEnvironmentVariable(TenantVariable) is { Length: > 0 } name ? name : null;

    /// <summary>Creates a client with the access token, the tenant, and a short connect timeout.</summary>
    /// <param name="server">The server.</param>
    /// <param name="timeout">The response timeout of each attempt.</param>
    public static HttpClient Open(Uri server, TimeSpan timeout)
    {
        // A redirect would turn a write into a GET request, whose success would hide the loss.
        var client = new HttpClient(new PageGuard(new SocketsHttpHandler { ConnectTimeout = TimeSpan.FromSeconds(15), AllowAutoRedirect = false }))
        {
            BaseAddress = server.AbsolutePath.EndsWith('/') ? server : new Uri(server + "/"),
            Timeout = timeout,
        };
        if (Environment.GetEnvironmentVariable(TokenVariable) is { Length: > 0 } token)
        {
            client.DefaultRequestHeaders.Authorization = new AuthenticationHeaderValue("Bearer", token);
        }

        if (SelectedTenant is { } tenant)
        {
            client.DefaultRequestHeaders.Add("X-Tsdb-Tenant", Uri.EscapeDataString(tenant));
        }

        return client;
    }

    /// <summary>Sends a request that may be repeated, and repeats it if the connection breaks. A server that was never reached fails at once.</summary>
    /// <param name="send">Makes one attempt.</param>
    /// <param name="waitsIfBusy">True to also repeat it after 429 and 503, for up to 15 min.</param>
    /// <param name="cancellationToken">Cancels the waits.</param>
    /// <param name="onRetry">Called before each wait.</param>
    public static async Task<HttpResponseMessage> RetryAsync(
        Func<Task<HttpResponseMessage>> send, bool waitsIfBusy, CancellationToken cancellationToken, Action? onRetry = null)
    {
        int reconnects = 0;
        var retries = new HttpRetryStrategyOptions // waits as Retry-After says, or else exponentially
        {
            MaxRetryAttempts = MaxRetries,
            Delay = TimeSpan.FromSeconds(1),
            MaxDelay = TimeSpan.FromSeconds(30),
            UseJitter = false,
            ShouldHandle = async attempt => attempt.Outcome switch
            {
                { Exception: HttpRequestException error } => (attempt.AttemptNumber > 0 || IsBroken(error)) && ++reconnects <= MaxReconnects,
                { Result: { StatusCode: HttpStatusCode.ServiceUnavailable or HttpStatusCode.TooManyRequests } busy } =>
                    waitsIfBusy && !(await ServerError.ReadAsync(busy, cancellationToken)).IsQueryTimeout,
                _ => false,
            },
            OnRetry = _ =>
            {
                onRetry?.Invoke();
                return default;
            },
        };
        return await new ResiliencePipelineBuilder<HttpResponseMessage>().AddRetry(retries).Build().ExecuteAsync(async _ => await send(), cancellationToken);
    }

    /// <summary>Sends a request and returns the response's "data" member, if any.</summary>
    /// <exception cref="HttpRequestException">The server returned an error; the message is the server's.</exception>
    public static Task<JsonElement> SendAsync(Uri server, HttpMethod method, string path, CancellationToken cancellationToken) =>
        SendAsync(server, method, path, DefaultTimeout, cancellationToken);

    /// <summary>Sends a request with a custom timeout.</summary>
    public static async Task<JsonElement> SendAsync(Uri server, HttpMethod method, string path, TimeSpan timeout, CancellationToken cancellationToken)
    {
        using HttpClient client = Open(server, timeout);
        using HttpResponseMessage response = await (method == HttpMethod.Get ? RetryAsync(Send, waitsIfBusy: false, cancellationToken) : Send());
        return await ReadAsync(response, cancellationToken);

        Task<HttpResponseMessage> Send() => client.SendAsync(new HttpRequestMessage(method, new Uri(path, UriKind.Relative)), cancellationToken);
    }

    /// <summary>Returns the member "data" of a response, if it has one, and prints its warnings.</summary>
    /// <exception cref="HttpRequestException">The response is an error; the message is the server's.</exception>
    public static async Task<JsonElement> ReadAsync(HttpResponseMessage response, CancellationToken cancellationToken)
    {
        if (!response.IsSuccessStatusCode)
        {
            ServerError error = await ServerError.ReadAsync(response, cancellationToken);
            throw error.IsFromApi ? new HttpRequestException(error.Reason, inner: null, response.StatusCode) : error.ToException();
        }

        if (response.StatusCode == HttpStatusCode.NoContent)
        {
            return default;
        }

        if (ServerError.FindObject(await response.Content.ReadAsStringAsync(cancellationToken)) is not { } body
            || !body.TryGetProperty("data", out JsonElement data))
        {
            throw new ServerError(response, ServerError.Foreign).ToException();
        }

        foreach (JsonElement warning in body.TryGetProperty("warnings", out JsonElement warnings) ? warnings.EnumerateArray().ToArray() : [])
        {
            await Console.Error.WriteLineAsync(warning.GetString(), cancellationToken);
        }

        return data;
    }

    private static bool IsBroken(HttpRequestException error) =>
        error is { HttpRequestError: HttpRequestError.ResponseEnded } or { HttpRequestError: HttpRequestError.Unknown, InnerException: IOException };
}
