using System.Security.Cryptography.X509Certificates;
using Google.Protobuf;
using Grpc.Core;
using Tsdb.Cluster.Nodes;
using Tsdb.Cluster.Protocol;

namespace Tsdb.Cluster.Forwarding;

/// <summary>Answers forwarded requests, by asking this server as a client would. Safe for concurrent use.</summary>
/// <param name="local">Tells where this server listens to clients.</param>
/// <param name="own">What it shows where clients are asked for a certificate.</param>
internal sealed class RequestsService(LocalNode local, X509Certificate2? own) : Requests.RequestsBase, IDisposable
{
    private const int PartBytes = 256 << 10;

    private readonly HttpClient _client = new(new SocketsHttpHandler
    {
        UseProxy = false,
        UseCookies = false,
        AllowAutoRedirect = false,

        // This server calls itself: its certificate may be for another name than the machine's, or of an authority that only clients trust.
        SslOptions =
        {
            RemoteCertificateValidationCallback = (_, certificate, _, _) => certificate is not null,
            ClientCertificates = own is null ? null : [own],
        },
    })
    {
        Timeout = Timeout.InfiniteTimeSpan, // the server has its own
    };

    /// <inheritdoc/>
    public override async Task Forward(IAsyncStreamReader<RequestPart> requestStream, IServerStreamWriter<AnswerPart> responseStream, ServerCallContext context)
    {
        if (local.ClientAddress is not { } address || !await requestStream.MoveNext(context.CancellationToken).ConfigureAwait(false))
        {
            throw new RpcException(new Status(StatusCode.Unavailable, "this server does not listen to clients yet"));
        }

        RequestPart head = requestStream.Current;

        // The target must reach the route that the other node matched: it is neither resolved against the address nor normalized.
        var target = new Uri(
            $"{address.GetLeftPart(UriPartial.Authority)}/{head.Target.TrimStart('/')}",
            new UriCreationOptions { DangerousDisablePathAndQueryCanonicalization = true });
        using var request = new HttpRequestMessage(new HttpMethod(head.Method), target);
        request.Headers.Add(RequestForwarder.Mark, "1");
        request.Content = head.Method is "GET" or "HEAD" ? null : new ForwardedBody(requestStream);
        foreach (Header header in head.Headers)
        {
            if (!request.Headers.TryAddWithoutValidation(header.Name, header.Value))
            {
                request.Content?.Headers.TryAddWithoutValidation(header.Name, header.Value);
            }
        }

        try
        {
            using HttpResponseMessage response = await _client.SendAsync(request, HttpCompletionOption.ResponseHeadersRead, context.CancellationToken)
                .ConfigureAwait(false);
            await AnswerAsync(response, responseStream, context.CancellationToken).ConfigureAwait(false);
        }
        catch (HttpRequestException failure)
        {
            throw new RpcException(new Status(StatusCode.Unavailable, failure.Message));
        }
    }

    /// <inheritdoc/>
    public void Dispose() => _client.Dispose();

    private static async Task AnswerAsync(HttpResponseMessage response, IServerStreamWriter<AnswerPart> parts, CancellationToken cancellationToken)
    {
        var part = new AnswerPart
        {
            Status = (uint)response.StatusCode,
            Headers =
            {
                response.Headers.Concat(response.Content.Headers)
                    .SelectMany(header => header.Value, (header, value) => new Header { Name = header.Key, Value = value }),
            },
        };
        Stream body = await response.Content.ReadAsStreamAsync(cancellationToken).ConfigureAwait(false);
        await using (body.ConfigureAwait(false))
        {
            byte[] buffer = new byte[PartBytes];
            int length;
            while ((length = await body.ReadAsync(buffer, cancellationToken).ConfigureAwait(false)) > 0 || part.Status != 0)
            {
                part.Body = UnsafeByteOperations.UnsafeWrap(buffer.AsMemory(0, length));
                await parts.WriteAsync(part, cancellationToken).ConfigureAwait(false);
                part = new AnswerPart();
            }
        }
    }
}
