using Google.Protobuf;
using Grpc.Core;
using Tsdb.Cluster.Protocol;
using Tsdb.Cluster.Transport;
using Tsdb.Model.Errors;

namespace Tsdb.Cluster.Forwarding;

/// <summary>One attempt to forward a request to another node. Single use.</summary>
/// <remarks>The body is sent while the response is read, because the other node may reject a request without reading its body.</remarks>
/// <param name="node">The node's address, for messages.</param>
/// <param name="invoker">The channel to the node.</param>
/// <param name="response">Receives the response.</param>
/// <param name="time">The clock.</param>
internal sealed class ForwardedCall(Uri node, CallInvoker invoker, IResponseWriter response, TimeProvider time)
{
    private static readonly TimeSpan WriteTimeout = TimeSpan.FromMilliseconds(250); // an unresponsive node reads nothing
    private static readonly TimeSpan RetryAfter = TimeSpan.FromSeconds(1);

    private volatile bool _hasStarted;

    /// <summary>True once the response has started, after which the request cannot be retried.</summary>
    public bool HasStarted => _hasStarted;

    /// <summary>Sends the request and relays the response.</summary>
    /// <exception cref="UnavailableException">The call failed or was canceled, which is reported as a failover.</exception>
    public async Task RunAsync(ForwardedRequest request, IAsyncEnumerable<ReadOnlyMemory<byte>> body, CancellationToken cancellationToken)
    {
        using var ended = new CancellationTokenSource();
        using var uploading = new CancellationTokenSource();
        using AsyncDuplexStreamingCall<RequestPart, AnswerPart> call = new Requests.RequestsClient(invoker).Forward(cancellationToken: ended.Token);
        Task upload = UploadAsync(HeadOf(request), body, call.RequestStream, ended, uploading.Token);
        Task relay = RelayAsync(call.ResponseStream, EndUploadAsync, cancellationToken);
        try
        {
            await relay.WaitAsync(cancellationToken).ConfigureAwait(false);
        }
        catch (RpcException failure)
        {
            throw Failed(CallFailure.Describe(node, failure), failure);
        }
        catch (Exception failure) when (IsBrokenCall(failure))
        {
            throw Failed($"{node.Authority}: {failure.Message}", failure);
        }
        finally
        {
            if (!relay.IsCompletedSuccessfully || !upload.IsCompleted)
            {
                // A reset can overtake a part that is being written, and Kestrel then closes the connection, which all calls to the node share.
                await uploading.CancelAsync().ConfigureAwait(false);
                await upload.WaitAsync(WriteTimeout, time, CancellationToken.None).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
                await ended.CancelAsync().ConfigureAwait(false);
                await relay.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            }

            await upload.ConfigureAwait(false); // an error in the client's body takes precedence, since it caused the cancellation
        }

        async Task EndUploadAsync()
        {
            await uploading.CancelAsync().ConfigureAwait(false);
            await upload.ConfigureAwait(false);
            await TrySendAsync(call.RequestStream.CompleteAsync).ConfigureAwait(false);
        }
    }

    private static RequestPart HeadOf(ForwardedRequest request)
    {
        var head = new RequestPart
        {
            Method = request.Method,
            Target = request.Target,
            Headers = { request.Headers.Select(header => new Header { Name = header.Key, Value = header.Value }) },
            ClientAddress = $"{request.Client}",
        };
        if (request.ContentLength is { } length)
        {
            head.ContentLength = length;
        }

        if (request.ReceivedNs is { } receivedNs)
        {
            head.ReceivedNs = receivedNs;
        }

        return head;
    }

    private static UnavailableException Failed(string message, Exception? cause) => new(message, RetryAfter, cause) { IsFailover = true };

    private static bool IsBrokenCall(Exception failure) =>
        failure is RpcException or IOException or InvalidOperationException or HttpRequestException or OperationCanceledException;

    private static async Task UploadAsync(
        RequestPart head,
        IAsyncEnumerable<ReadOnlyMemory<byte>> body,
        IClientStreamWriter<RequestPart> parts,
        CancellationTokenSource ended,
        CancellationToken cancellationToken)
    {
        try
        {
            RequestPart part = head;
            await foreach (ReadOnlyMemory<byte> bytes in body.WithCancellation(cancellationToken).ConfigureAwait(false))
            {
                cancellationToken.ThrowIfCancellationRequested();
                part.Body = UnsafeByteOperations.UnsafeWrap(bytes);
                if (!await TrySendAsync(() => parts.WriteAsync(part, CancellationToken.None)).ConfigureAwait(false))
                {
                    return;
                }

                part = new RequestPart();
            }

            if (!ReferenceEquals(part, head) || await TrySendAsync(() => parts.WriteAsync(head, CancellationToken.None)).ConfigureAwait(false))
            {
                await TrySendAsync(parts.CompleteAsync).ConfigureAwait(false);
            }
        }
        catch (OperationCanceledException) when (cancellationToken.IsCancellationRequested)
        {
            // The response is complete, or the attempt was abandoned.
        }
        catch
        {
            await ended.CancelAsync().ConfigureAwait(false); // the other node must not mistake a truncated body for a complete one
            throw;
        }
    }

    // The response stream reports why the call ended.
    private static async Task<bool> TrySendAsync(Func<Task> send)
    {
        try
        {
            await send().ConfigureAwait(false);
            return true;
        }
        catch (Exception failure) when (IsBrokenCall(failure))
        {
            return false;
        }
    }

    private async Task RelayAsync(IAsyncStreamReader<AnswerPart> parts, Func<Task> endUpload, CancellationToken cancellationToken)
    {
        while (await parts.MoveNext(CancellationToken.None).ConfigureAwait(false))
        {
            AnswerPart part = parts.Current;
            if (!_hasStarted)
            {
                response.Start(new ForwardedResponse(
                    (int)part.Status,
                    [.. part.Headers.Select(header => KeyValuePair.Create(header.Name, header.Value))],
                    part.IsFailover));
                _hasStarted = true;
            }

            await response.WriteAsync(part.Body.Memory, cancellationToken).ConfigureAwait(false);
            if (part.EndsUpload)
            {
                await endUpload().ConfigureAwait(false);
            }
        }

        if (!_hasStarted)
        {
            throw Failed($"{node.Authority} sent no response.", cause: null);
        }
    }
}
