using System.Net.Sockets;
using Grpc.Core;
using Tsdb.Cluster.Placement;
using Tsdb.Cluster.Security;

namespace Tsdb.Cluster.Tests.Simulation.Network;

/// <summary>One gRPC call: its connection, both message streams and the server-side handler.</summary>
internal sealed class SimulatedCall<TRequest, TResponse> : IDisposable
    where TRequest : class
    where TResponse : class
{
    private readonly Connection _connection;
    private readonly NodeIdentity _identity;
    private readonly Method<TRequest, TResponse> _method;
    private readonly CancellationTokenSource _ended = new(); // cancels the handler
    private readonly CancellationTokenRegistration _cancellation;
    private readonly ITimer? _deadline;

    public SimulatedCall(Port caller, NodeIdentity identity, string to, Method<TRequest, TResponse> method, CallOptions options)
    {
        _identity = identity;
        _method = method;
        _connection = new Connection(caller, to);
        Requests = new(_connection.Outbound);
        Responses = new(_connection.Inbound);
        _connection.OnBroken(reason => End(StatusCode.Unavailable, reason, new IOException(reason)));
        _connection.Outbound.Send(() => Arrive(to));
        SimulatedNetwork network = caller.Network;
        if (options.Deadline is { } deadline)
        {
            TimeSpan timeout = deadline - caller.Time.GetUtcNow().UtcDateTime;
            _deadline = network.After(timeout > TimeSpan.Zero ? timeout : TimeSpan.Zero, () => End(StatusCode.DeadlineExceeded, "", null));
        }

        _cancellation = options.CancellationToken.Register(() => End(StatusCode.Cancelled, "Call canceled by the client.", null));
    }

    public MessageStream<TRequest> Requests { get; }

    public MessageStream<TResponse> Responses { get; }

    /// <summary>Sends the only request and completes the request stream.</summary>
    public void SendRequest(TRequest request)
    {
        _ = Requests.WriteAsync(request);
        _ = Requests.CompleteAsync();
    }

    /// <summary>Waits for the only response.</summary>
    public async Task<TResponse> ReadResponseAsync()
    {
        try
        {
            return await Responses.MoveNext(CancellationToken.None)
                ? Responses.Current
                : throw new RpcException(new Status(StatusCode.Internal, "No response was received."));
        }
        finally
        {
            Dispose();
        }
    }

    /// <inheritdoc/>
    public void Dispose() => End(StatusCode.Cancelled, "Call canceled by the client.", null);

    private void Arrive(string to)
    {
        Port? callee = _connection.Caller.Network.Find(to);
        if (callee is { IsDead: false, Services: { } services })
        {
            _connection.Attach(callee);
            _ = Task.Run(() => HandleAsync(callee.Identity!, services));
        }
        else if (callee is not { IsDead: true, IsPoweredOff: true })
        {
            _connection.Inbound.Send(() => End(StatusCode.Unavailable, "", new SocketException((int)SocketError.ConnectionRefused)));
        }
        else
        {
            _connection.Caller.Network.After(SimulatedNetwork.ConnectionTimeout / 2, () => End(StatusCode.Unavailable, "", new TimeoutException()));
        }
    }

    private async Task HandleAsync(NodeIdentity callee, ServiceTable services)
    {
        RpcException? failure = null;
        try
        {
            if (callee.IsRemoved(_identity.Id))
            {
                throw new RpcException(new Status(StatusCode.FailedPrecondition, MemberChanges.RemovedMessage)); // as ClusterListener does
            }

            DuplexStreamingServerMethod<TRequest, TResponse> handler = services.Find(_method)
                ?? throw new RpcException(new Status(StatusCode.Unimplemented, "Service is unimplemented."));
            await handler(Requests, Responses, new SimulatedContext(_identity, _ended.Token));
        }
        catch (RpcException rpcError)
        {
            failure = rpcError;
        }
        catch (Exception error)
        {
            failure = new RpcException(new Status(StatusCode.Unknown, "Exception was thrown by handler.", error));
        }

        _connection.Inbound.Send(() => Responses.End(failure));
    }

    // Ends both sides simultaneously: a delay in notifying the peer would not change either side's behavior.
    private void End(StatusCode status, string detail, Exception? reason)
    {
        var failure = new RpcException(new Status(status, detail, reason));
        Responses.End(failure);
        Requests.End(failure);
        _cancellation.Unregister();
        _deadline?.Dispose();
        _connection.Close();
        _ = _ended.CancelAsync();
    }
}
