using Grpc.Core;
using Tsdb.Cluster.Security;

namespace Tsdb.Cluster.Tests.Simulation.Network;

/// <summary>A gRPC call invoker from one simulated process to another.</summary>
internal sealed class SimulatedCallInvoker(Port caller, NodeIdentity identity, string to) : CallInvoker
{
    private static readonly Func<Metadata> None = static () => [];

    /// <inheritdoc/>
    public override AsyncUnaryCall<TResponse> AsyncUnaryCall<TRequest, TResponse>(
        Method<TRequest, TResponse> method, string? host, CallOptions options, TRequest request)
    {
        SimulatedCall<TRequest, TResponse> call = StartCall(method, options);
        call.SendRequest(request);
        return new(call.ReadResponseAsync(), Task.FromResult(None()), () => Status.DefaultSuccess, None, call.Dispose);
    }

    /// <inheritdoc/>
    public override AsyncServerStreamingCall<TResponse> AsyncServerStreamingCall<TRequest, TResponse>(
        Method<TRequest, TResponse> method, string? host, CallOptions options, TRequest request)
    {
        SimulatedCall<TRequest, TResponse> call = StartCall(method, options);
        call.SendRequest(request);
        return new(call.Responses, Task.FromResult(None()), () => Status.DefaultSuccess, None, call.Dispose);
    }

    /// <inheritdoc/>
    public override AsyncClientStreamingCall<TRequest, TResponse> AsyncClientStreamingCall<TRequest, TResponse>(
        Method<TRequest, TResponse> method, string? host, CallOptions options)
    {
        SimulatedCall<TRequest, TResponse> call = StartCall(method, options);
        return new(call.Requests, call.ReadResponseAsync(), Task.FromResult(None()), () => Status.DefaultSuccess, None, call.Dispose);
    }

    /// <inheritdoc/>
    public override AsyncDuplexStreamingCall<TRequest, TResponse> AsyncDuplexStreamingCall<TRequest, TResponse>(
        Method<TRequest, TResponse> method, string? host, CallOptions options)
    {
        SimulatedCall<TRequest, TResponse> call = StartCall(method, options);
        return new(call.Requests, call.Responses, Task.FromResult(None()), () => Status.DefaultSuccess, None, call.Dispose);
    }

    /// <inheritdoc/>
    public override TResponse BlockingUnaryCall<TRequest, TResponse>(
        Method<TRequest, TResponse> method, string? host, CallOptions options, TRequest request) =>
        throw new NotSupportedException("Blocking calls are not supported.");

    private SimulatedCall<TRequest, TResponse> StartCall<TRequest, TResponse>(Method<TRequest, TResponse> method, CallOptions options)
        where TRequest : class
        where TResponse : class => new(caller, identity, to, method, options);
}
