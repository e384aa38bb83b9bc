using System.Net;
using System.Net.Http.Headers;
using System.Text.Json;
using System.Text.RegularExpressions;

namespace Tsdb.Embedded.Forwarding;

/// <summary>Posts requests to the target, and interprets its responses. One request at a time.</summary>
internal sealed partial class TargetClient(ForwardOptions options, TimeProvider time, Random random) : IDisposable
{
    /// <summary>The request header that makes a server refuse the write if its settings would change the data.</summary>
    /// <remarks>It has the <see cref="Id"/>. The server repeats it in its response, except for release 0.5.0.</remarks>
    public const string ExactHeader = "X-Tsdb-Exact";

    private const int MaxResponseBytes = 1 << 20;
    private const int MaxErrorLength = 300;

    private static readonly TimeSpan MaxStall = TimeSpan.FromSeconds(30);

    private readonly string _url = $"{options.Url!.AbsoluteUri.TrimEnd('/')}/write?precision=ns";

    // Connections are renewed, so that a changed DNS record is noticed.
    private readonly HttpMessageInvoker _client = new(
        options.Handler ?? new SocketsHttpHandler { AllowAutoRedirect = false, UseCookies = false, PooledConnectionLifetime = TimeSpan.FromMinutes(5) },
        disposeHandler: options.Handler is null);

    /// <summary>Lets a server recognize the requests that it has sent to itself.</summary>
    public string Id { get; } = $"{random.NextInt64():x16}";

    /// <summary>Sends a request. It fails when it makes no progress, however long it takes.</summary>
    public async Task<TargetResponse> PostAsync(ForwardRequest lines, CancellationToken cancellationToken)
    {
        using var stall = new CancellationTokenSource(MaxStall, time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(stall.Token, cancellationToken);
        var body = new WatchedBody(lines.Body, stall);
        using HttpRequestMessage request = RequestOf("always", body);
        try
        {
            using HttpResponseMessage response = await _client.SendAsync(request, either.Token).ConfigureAwait(false);
            if (response.StatusCode == HttpStatusCode.NoContent && !response.Headers.Contains(ExactHeader)
                && !await IsEarlierReleaseAsync(either.Token).ConfigureAwait(false))
            {
                return new TargetResponse("HTTP status 204, but not from a TsdbServer: check Forward:Url, and any proxy");
            }

            using JsonDocument? json = await ReadJsonAsync(response, either.Token).ConfigureAwait(false);
            return Interpret(lines, response.StatusCode, json?.RootElement);
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            return new TargetResponse($"the target made no progress for {MaxStall.TotalSeconds} s") { WasInterrupted = body.HasStarted };
        }
        catch (Exception error) when (error is HttpRequestException or IOException)
        {
            return new TargetResponse(Safe(error.GetBaseException().Message) + AdviceFor(error)) { WasInterrupted = body.HasStarted };
        }
    }

    public void Dispose() => _client.Dispose();

    private static async Task<JsonDocument?> ReadJsonAsync(HttpResponseMessage response, CancellationToken cancellationToken)
    {
        try
        {
            if (response.Content.Headers.ContentType?.MediaType != "application/json")
            {
                return null;
            }

            await response.Content.LoadIntoBufferAsync(MaxResponseBytes, cancellationToken).ConfigureAwait(false);
            return JsonDocument.Parse(await response.Content.ReadAsByteArrayAsync(cancellationToken).ConfigureAwait(false));
        }
        catch (JsonException)
        {
            return null;
        }
    }

    private static JsonElement? Member(JsonElement? json, string name, JsonValueKind kind) =>
        json is { ValueKind: JsonValueKind.Object } found && found.TryGetProperty(name, out JsonElement member) && member.ValueKind == kind ? member : null;

    private static string AdviceFor(HttpStatusCode status) => (int)status switch
    {
        >= 200 and < 300 => ", but a write returns 204: a login page or another program may have answered",
        >= 300 and < 400 => ", a redirect, which is not followed: check Forward:Url",
        401 => ": check Forward:Token",
        403 => ": check Forward:Token, and that Forward:Url is the address of a server, not of a write endpoint",
        404 or 405 => ": Forward:Url must be the address of a server, without /write",
        _ => "",
    };

    private string AdviceFor(Exception error) => (error as HttpRequestException)?.HttpRequestError switch
    {
        HttpRequestError.SecureConnectionError => "; the target must speak TLS, with a certificate that this system trusts and that names the host of the URL",
        HttpRequestError.ResponseEnded when options.Url!.Scheme == Uri.UriSchemeHttp => "; if the target speaks TLS, Forward:Url must start with https://",
        _ => "",
    };

    private HttpRequestMessage RequestOf(string durability, HttpContent? body)
    {
        var request = new HttpRequestMessage(HttpMethod.Post, $"{_url}&durability={durability}") { Content = body };
        request.Headers.Authorization = options.Token is null ? null : new AuthenticationHeaderValue("Bearer", options.Token);
        request.Headers.Add(ExactHeader, Id);
        request.Headers.UserAgent.Add(new ProductInfoHeaderValue("TsdbServer-Forward", null));
        return request;
    }

    // Unlike a proxy that answers by itself, or another database, it rejects an unknown durability.
    private async Task<bool> IsEarlierReleaseAsync(CancellationToken cancellationToken)
    {
        using HttpRequestMessage request = RequestOf("probe", body: null);
        using HttpResponseMessage response = await _client.SendAsync(request, cancellationToken).ConfigureAwait(false);
        using JsonDocument? json = await ReadJsonAsync(response, cancellationToken).ConfigureAwait(false);
        return response.StatusCode == HttpStatusCode.BadRequest
            && Member(json?.RootElement, "error", JsonValueKind.String)?.GetString()?.Contains("durability", StringComparison.Ordinal) == true;
    }

    private TargetResponse Interpret(ForwardRequest lines, HttpStatusCode status, JsonElement? json)
    {
        if (status == HttpStatusCode.NoContent)
        {
            return new TargetResponse(Error: null);
        }

        // Only our own server says that it has stored the other lines.
        string? message = Member(json, "error", JsonValueKind.String)?.GetString();
        if (status == HttpStatusCode.BadRequest && message is not null && Member(json, "errors", JsonValueKind.Array)?.GetArrayLength() > 0
            && Member(json, "written", JsonValueKind.Number) is { } written && written.TryGetInt64(out long samples))
        {
            long strings = long.TryParse(WrittenStrings().Match(message).Groups[1].ValueSpan, out long stated) ? stated : 0;
            return new TargetResponse(Error: null) { Rejection = (Math.Clamp(lines.Values - samples - strings, 1, lines.Values), Safe(message)) };
        }

        return new TargetResponse($"HTTP status {(int)status}{AdviceFor(status)}{(message is null ? "" : $" ({Safe(message)})")}")
        {
            IsTooLarge = status == HttpStatusCode.RequestEntityTooLarge,
        };
    }

    private string Safe(string text)
    {
        string line = (options.Token is null ? text : text.Replace(options.Token, "<secret>", StringComparison.Ordinal)).ReplaceLineEndings(" ").TrimEnd('.');
        return line[..Math.Min(line.Length, MaxErrorLength)];
    }

    [GeneratedRegex(@"^partial write: [^;]* and (\d+) strings written")]
    private static partial Regex WrittenStrings();

    // Restarts the timeout whenever the socket has taken a piece.
    private sealed class WatchedBody : HttpContent
    {
        private const int PieceBytes = 4 << 10;

        private readonly byte[] _bytes;
        private readonly CancellationTokenSource _stall;

        public WatchedBody(byte[] bytes, CancellationTokenSource stall)
        {
            (_bytes, _stall) = (bytes, stall);
            Headers.ContentType = new MediaTypeHeaderValue("text/plain");
            Headers.ContentEncoding.Add("gzip");
        }

        public bool HasStarted { get; private set; }

        protected override Task SerializeToStreamAsync(Stream stream, TransportContext? context) => SerializeToStreamAsync(stream, context, default);

        protected override async Task SerializeToStreamAsync(Stream stream, TransportContext? context, CancellationToken cancellationToken)
        {
            HasStarted = true;
            for (int at = 0; at < _bytes.Length; at += PieceBytes)
            {
                await stream.WriteAsync(_bytes.AsMemory(at, Math.Min(PieceBytes, _bytes.Length - at)), cancellationToken).ConfigureAwait(false);
                _stall.CancelAfter(MaxStall);
            }
        }

        protected override bool TryComputeLength(out long length)
        {
            length = _bytes.Length;
            return true;
        }
    }
}
