using System.Net;
using Google.Protobuf;
using Grpc.Core;
using Tsdb.Cluster.Protocol;

namespace Tsdb.Cluster.Forwarding;

/// <summary>Receives forwarded requests and dispatches them to the server. Safe for concurrent use.</summary>
internal sealed class RequestsService(IRequestDispatcher dispatcher) : Requests.RequestsBase
{
    private const int PartBytes = 256 << 10;

    /// <inheritdoc/>
    public override async Task Forward(IAsyncStreamReader<RequestPart> requestStream, IServerStreamWriter<AnswerPart> responseStream, ServerCallContext context)
    {
        CancellationToken cancellationToken = context.CancellationToken;
        if (!await MoveNextAsync(requestStream, cancellationToken).ConfigureAwait(false))
        {
            return;
        }

        RequestPart head = requestStream.Current;
        var request = new ForwardedRequest(head.Method, head.Target, [.. head.Headers.Select(header => KeyValuePair.Create(header.Name, header.Value))])
        {
            ContentLength = head.HasContentLength ? head.ContentLength : null,
            ReceivedNs = head.HasReceivedNs ? head.ReceivedNs : null,
            Client = IPAddress.TryParse(head.ClientAddress, out IPAddress? client) ? client : null,
        };
        bool isUploading = true;
        await dispatcher.DispatchAsync(request, ReadBodyAsync(), new PartWriter(responseStream), cancellationToken).ConfigureAwait(false);
        if (isUploading)
        {
            await DrainAsync(requestStream, request.ContentLength == 0 ? null : responseStream, cancellationToken).ConfigureAwait(false);
        }

        async IAsyncEnumerable<ReadOnlyMemory<byte>> ReadBodyAsync()
        {
            while (isUploading)
            {
                yield return requestStream.Current.Body.Memory;
                isUploading = await MoveNextAsync(requestStream, cancellationToken).ConfigureAwait(false);
            }
        }
    }

    // Ending the call during the upload would reset its stream, which can break the connection.
    private static async Task DrainAsync(IAsyncStreamReader<RequestPart> parts, IServerStreamWriter<AnswerPart>? sender, CancellationToken cancellationToken)
    {
        try
        {
            await (sender?.WriteAsync(new AnswerPart { EndsUpload = true }, cancellationToken) ?? Task.CompletedTask).ConfigureAwait(false);
            while (await parts.MoveNext(cancellationToken).ConfigureAwait(false))
            {
                // Discard the parts that were already in flight.
            }
        }
        catch (Exception error) when (error is IOException or InvalidOperationException or OperationCanceledException)
        {
            // The forwarding node canceled the call.
        }
    }

    // A reset stream can throw before the token is canceled; that is not an internal error.
    private static async Task<bool> MoveNextAsync(IAsyncStreamReader<RequestPart> parts, CancellationToken cancellationToken)
    {
        try
        {
            return await parts.MoveNext(cancellationToken).ConfigureAwait(false);
        }
        catch (IOException reset)
        {
            throw new OperationCanceledException(reset.Message, reset);
        }
    }

    // Sends the headers with the first bytes of the body, so that a small response is one message.
    private sealed class PartWriter(IServerStreamWriter<AnswerPart> parts) : IResponseWriter
    {
        private AnswerPart _next = new();

        public void Start(ForwardedResponse head) => _next = new AnswerPart
        {
            Status = (uint)head.Status,
            Headers = { head.Headers.Select(header => new Header { Name = header.Key, Value = header.Value }) },
            IsFailover = head.IsFailover,
        };

        public async ValueTask WriteAsync(ReadOnlyMemory<byte> body, CancellationToken cancellationToken)
        {
            do
            {
                int length = Math.Min(body.Length, PartBytes);
                _next.Body = UnsafeByteOperations.UnsafeWrap(body[..length]);
                await parts.WriteAsync(_next, cancellationToken).ConfigureAwait(false);
                _next = new AnswerPart();
                body = body[length..];
            }
            while (!body.IsEmpty);
        }
    }
}
