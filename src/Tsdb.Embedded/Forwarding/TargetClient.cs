using System.Net;
using System.Net.Http.Headers;
using System.Text.Json;
using System.Text.RegularExpressions;

namespace Tsdb.Embedded.Forwarding;

/// <summary>Posts requests to the target, and interprets its responses. One request at a time.</summary>
internal sealed partial class TargetClient(ForwardOptions options, TimeProvider time, Random random) : IDisposable
{
    /// <summary>The request header that makes a server refuse the write if its settings would change the data.</summary>
    /// <remarks>It has the <see cref="Id"/>. The server repeats it in its response.</remarks>
    public const string ExactHeader = "X-Tsdb-Exact";

    private const string WritePath = "write?precision=ns&durability=always";
    private const int MaxResponseBytes = 1 << 20;
    private const int MaxErrorLength = 300;

    private static readonly TimeSpan MaxStall = TimeSpan.FromSeconds(30);

    private readonly string _url = options.Url!.AbsoluteUri.TrimEnd('/');

    // Connections are renewed, so that a changed DNS record is noticed.
    private readonly HttpMessageInvoker _client = new(
        options.Handler ?? new SocketsHttpHandler { AllowAutoRedirect = false, UseCookies = false, PooledConnectionLifetime = TimeSpan.FromMinutes(5) },
        disposeHandler: options.Handler is null);

    private bool _isConfirmed; // the last 204 has repeated the header

    /// <summary>Lets a server recognize the requests that it has sent to itself.</summary>
    public string Id { get; } = $"{random.NextInt64():x16}";

    /// <summary>Sends a request. It fails when it makes no progress, however long it takes.</summary>
    public async Task<TargetResponse> PostAsync(ForwardRequest lines, CancellationToken cancellationToken)
    {
        using var stall = new CancellationTokenSource(MaxStall, time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(stall.Token, cancellationToken);
        using var body = new WatchedBody(lines.Body, stall);
        try
        {
            if (!_isConfirmed)
            {
                using Reply empty = await SendAsync(body: null, either.Token).ConfigureAwait(false); // data goes only to a TsdbServer
                TargetResponse check = empty.Status == HttpStatusCode.NoContent ? Confirm(empty) : Failure(empty);
                if (check.Error is not null)
                {
                    return check;
                }
            }

            using Reply reply = await SendAsync(body, either.Token).ConfigureAwait(false);
            return Interpret(lines, reply);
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

    private async Task<Reply> SendAsync(HttpContent? body, CancellationToken cancellationToken)
    {
        using var request = new HttpRequestMessage(HttpMethod.Post, $"{_url}/{WritePath}") { Content = body };
        request.Headers.Authorization = options.Token is null ? null : new AuthenticationHeaderValue("Bearer", options.Token);
        request.Headers.Add(ExactHeader, Id);
        request.Headers.UserAgent.Add(new ProductInfoHeaderValue("TsdbServer-Forward", null));
        using HttpResponseMessage response = await _client.SendAsync(request, cancellationToken).ConfigureAwait(false);
        return new Reply(response.StatusCode, response.Headers.Contains(ExactHeader), await ReadJsonAsync(response, cancellationToken).ConfigureAwait(false));
    }

    private TargetResponse Confirm(Reply noContent)
    {
        _isConfirmed = noContent.HasHeader;
        return new TargetResponse(_isConfirmed ? null : "HTTP status 204, but not from a TsdbServer of 0.6.0 or later: check Forward:Url, and any proxy");
    }

    private TargetResponse Interpret(ForwardRequest lines, Reply reply)
    {
        if (reply.Status == HttpStatusCode.NoContent)
        {
            return Confirm(reply);
        }

        // Only our own server says that it has stored the other lines.
        if (reply is { Status: HttpStatusCode.BadRequest, Error: { } message } && reply.Member("errors", JsonValueKind.Array)?.GetArrayLength() > 0
            && reply.Member("written", JsonValueKind.Number) is { } written && written.TryGetInt64(out long samples))
        {
            long strings = long.TryParse(WrittenStrings().Match(message).Groups[1].ValueSpan, out long stated) ? stated : 0;
            return new TargetResponse(Error: null) { Rejection = (Math.Clamp(lines.Values - samples - strings, 1, lines.Values), Safe(message)) };
        }

        return Failure(reply) with { IsTooLarge = reply.Status == HttpStatusCode.RequestEntityTooLarge };
    }

    private TargetResponse Failure(Reply reply) =>
        new($"HTTP status {(int)reply.Status}{AdviceFor(reply.Status)}{(reply.Error is { } message ? $" ({Safe(message)})" : "")}");

    private string Safe(string text)
    {
        string line = (options.Token is null ? text : text.Replace(options.Token, "<secret>", StringComparison.Ordinal)).ReplaceLineEndings(" ").TrimEnd('.');
        return line[..Math.Min(line.Length, MaxErrorLength)];
    }

    [GeneratedRegex(@"^partial write: [^;]* and (\d+) strings written")]
    private static partial Regex WrittenStrings();

    private sealed record Reply(HttpStatusCode Status, bool HasHeader, JsonDocument? Json) : IDisposable
    {
        public string? Error => Member("error", JsonValueKind.String)?.GetString();

        public JsonElement? Member(string name, JsonValueKind kind) =>
            Json?.RootElement is { ValueKind: JsonValueKind.Object } root && root.TryGetProperty(name, out JsonElement member) && member.ValueKind == kind
                ? member
                : null;

        public void Dispose() => Json?.Dispose();
    }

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
