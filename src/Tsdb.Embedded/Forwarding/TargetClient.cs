using System.Net;
using System.Net.Http.Headers;
using System.Text.Json;
using System.Text.RegularExpressions;
using Tsdb.Model.Files;
using Tsdb.Model.Schema;
using Tsdb.Model.Time;
using Tsdb.Storage.State;

namespace Tsdb.Embedded.Forwarding;

/// <summary>Posts requests to the target, and interprets its responses. One request at a time.</summary>
internal sealed partial class TargetClient(ForwardOptions options, ReceiptTracker receipts, CycleGuard cycles, IFileSystem files, TimeProvider time)
    : IDisposable
{
    private const string WritePath = "write?precision=ns&durability=always";
    private const int MaxResponseBytes = 1 << 20;
    private const int MaxErrorLength = 300;

    private static readonly TimeSpan MaxStall = TimeSpan.FromSeconds(30);

    private readonly TargetConnections _connections = new(options, files);
    private bool _isConfirmed; // the last response that accepted a request had a receipt

    private string CertificateAdvice => options.TlsCertificate is null
        ? "; if the target requires a client certificate, set Forward:TlsCertificate"
        : "; check that the target accepts the certificate of Forward:TlsCertificate";

    /// <summary>Creates a write to the target.</summary>
    public static HttpRequestMessage CreateRequest(ForwardOptions options, HttpContent? body)
    {
        var request = new HttpRequestMessage(HttpMethod.Post, $"{options.Url!.AbsoluteUri.TrimEnd('/')}/{WritePath}") { Content = body };
        request.Headers.Authorization = options.Token is null ? null : new AuthenticationHeaderValue("Bearer", options.Token);
        request.Headers.UserAgent.Add(new ProductInfoHeaderValue("TsdbServer-Forward", null));
        return request;
    }

    /// <summary>Sends a request. It fails when it makes no progress, however long it takes.</summary>
    /// <param name="lines">The request; null to only ask for the receipt.</param>
    /// <param name="cancellationToken">Cancels the request.</param>
    public async Task<TargetResponse> PostAsync(ForwardRequest? lines, CancellationToken cancellationToken)
    {
        TargetResponse response = await TryPostAsync(lines, cancellationToken).ConfigureAwait(false);
        if (response.Error is not null)
        {
            cycles.OnFailure();
        }

        return response;
    }

    public void Dispose() => _connections.Dispose();

    private async Task<TargetResponse> TryPostAsync(ForwardRequest? lines, CancellationToken cancellationToken)
    {
        using var stall = new CancellationTokenSource(MaxStall, time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(stall.Token, cancellationToken);
        using var body = new WatchedBody(lines?.Body ?? [], stall);
        try
        {
            RouteProbe? probe = cycles.TakeProbe();
            if (!_isConfirmed || lines is null || probe is not null)
            {
                TargetResponse check = await CheckAsync(probe, either.Token).ConfigureAwait(false);
                if (check.Error is not null || lines is null)
                {
                    return check;
                }
            }

            using Reply reply = await SendAsync(body, probe: null, either.Token).ConfigureAwait(false);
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

    // Data goes only to a TsdbServer, and only if it does not come back.
    private async Task<TargetResponse> CheckAsync(RouteProbe? probe, CancellationToken cancellationToken)
    {
        Task? starting = options.Serving is { IsCompleted: false } serving ? serving : null;
        using Reply empty = await SendAsync(body: null, probe, cancellationToken).ConfigureAwait(false);
        TargetResponse check = empty.Status == HttpStatusCode.NoContent ? Confirm(empty, TimeRange.None) : Failure(empty);
        if (check.Error is null && empty.Route == RouteEnd.Unknown && starting is not null)
        {
            // The server that did not answer may be this one.
            await Task.WhenAny(starting).WaitAsync(cancellationToken).ConfigureAwait(false);
            return await CheckAsync(probe, cancellationToken).ConfigureAwait(false);
        }

        return check.Error is null && empty.Route == RouteEnd.Cycle ? new TargetResponse(CycleGuard.Error) : check;
    }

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
        403 => ": check Forward:Token, that its scope covers Forward:Match, and that Forward:Url is the address of a server, not of a write endpoint",
        404 or 405 => ": Forward:Url must be the address of a server, without /write",
        _ => "",
    };

    // A server that rejects a client's certificate only ends the connection: during the handshake with TLS 1.2, and after it with 1.3.
    private string AdviceFor(Exception error) => (error as HttpRequestException)?.HttpRequestError switch
    {
        HttpRequestError.SecureConnectionError =>
            $"; the target must speak TLS, with a certificate that this system trusts and that names the host of the URL{CertificateAdvice}",
        HttpRequestError.ResponseEnded when options.Url!.Scheme == Uri.UriSchemeHttp => "; if the target speaks TLS, Forward:Url must start with https://",
        HttpRequestError.ResponseEnded or HttpRequestError.Unknown when options.Url!.Scheme == Uri.UriSchemeHttps => CertificateAdvice,
        _ => "",
    };

    private async Task<Reply> SendAsync(HttpContent? body, RouteProbe? probe, CancellationToken cancellationToken)
    {
        using HttpRequestMessage request = CreateRequest(options, body);
        ReceiptRequest receipt = receipts.Begin(hasLines: body is not null);
        request.Headers.Add(ExactHeader.Name, ExactHeader.OfRequest(cycles.Id, receipt));
        if (probe is not null)
        {
            request.Headers.Add(RouteProbe.Header, probe.ToString());
        }

        using HttpResponseMessage response = await _connections.Get().SendAsync(request, cancellationToken).ConfigureAwait(false);
        long? raised = response.Headers.TryGetValues(ExactHeader.Name, out IEnumerable<string>? values) ? ExactHeader.ReadResponse(values.First()) : null;
        return new Reply(response.StatusCode, receipt, raised, await ReadJsonAsync(response, cancellationToken).ConfigureAwait(false))
        {
            Route = RouteProbe.EndOf(response),
        };
    }

    private TargetResponse Confirm(Reply reply, TimeRange times)
    {
        _isConfirmed = reply.Receipt is not null;
        if (reply.Receipt is not { } receipt)
        {
            return new TargetResponse(
                $"HTTP status {(int)reply.Status}, but not from a TsdbServer of 0.7.0 or later: check Forward:Url, and any proxy");
        }

        receipts.Complete(reply.Request, times, receipt);
        return new TargetResponse(Error: null);
    }

    private TargetResponse Interpret(ForwardRequest lines, Reply reply)
    {
        if (reply.Status == HttpStatusCode.NoContent)
        {
            return Confirm(reply, lines.Times);
        }

        // The data is sound, and this is the token of another site. The lines must wait for the right one, as they do for an unknown token.
        if (reply.Reasons?.FirstOrDefault(reason => reason.Contains(DataScope.OtherValueText, StringComparison.Ordinal)) is { } outOfScope)
        {
            return new TargetResponse($"{Safe(outOfScope)}: check Forward:Token, and that its scope covers Forward:Labels and Forward:Match");
        }

        // Only our own server says that it has stored the other lines.
        if (reply is { Status: HttpStatusCode.BadRequest, Error: { } message } && reply.Reasons is [_, ..] reasons && reply.Receipt is not null
            && reply.Member("written", JsonValueKind.Number) is { } written && written.TryGetInt64(out long samples))
        {
            long strings = long.TryParse(WrittenStrings().Match(message).Groups[1].ValueSpan, out long stated) ? stated : 0;
            long rejected = Math.Clamp(lines.Values - samples - strings, 1, lines.Values);
            return Confirm(reply, lines.Times) with { Rejection = new Rejection(rejected, Rejection.CauseOf(reasons), Safe(message)) };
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

    private sealed record Reply(HttpStatusCode Status, ReceiptRequest Request, long? Receipt, JsonDocument? Json) : IDisposable
    {
        public RouteEnd Route { get; init; }

        public string? Error => Member("error", JsonValueKind.String)?.GetString();

        public string[]? Reasons => Member("errors", JsonValueKind.Array)?.EnumerateArray()
            .Select(error => error.ValueKind == JsonValueKind.Object && error.TryGetProperty("reason", out JsonElement reason) ? reason.ToString() : "")
            .ToArray();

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
