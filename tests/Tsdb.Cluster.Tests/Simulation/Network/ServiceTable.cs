using System.Reflection;
using Grpc.Core;
using Tsdb.Cluster.Transport;

namespace Tsdb.Cluster.Tests.Simulation.Network;

/// <summary>A node's gRPC methods by full name, each adapted to a duplex streaming handler.</summary>
internal sealed class ServiceTable : ServiceBinderBase
{
    private readonly Dictionary<string, object> _methods = [];
    private readonly ErrorStatusInterceptor _interceptor = new();

    public ServiceTable(IReadOnlyList<object> services)
    {
        Services = services;
        foreach (object service in services)
        {
            BindServiceMethodAttribute bind = service.GetType().GetCustomAttribute<BindServiceMethodAttribute>(inherit: true)!;
            bind.BindType.GetMethod(bind.BindMethodName, [typeof(ServiceBinderBase), service.GetType().BaseType!])!.Invoke(null, [this, service]);
        }
    }

    public IReadOnlyList<object> Services { get; }

    /// <summary>Returns a method's handler, or null if no service implements it.</summary>
    public DuplexStreamingServerMethod<TRequest, TResponse>? Find<TRequest, TResponse>(Method<TRequest, TResponse> method)
        where TRequest : class
        where TResponse : class => _methods.GetValueOrDefault(method.FullName) as DuplexStreamingServerMethod<TRequest, TResponse>;

    /// <inheritdoc/>
    public override void AddMethod<TRequest, TResponse>(Method<TRequest, TResponse> method, UnaryServerMethod<TRequest, TResponse>? handler) =>
        Add(method, async (requests, responses, context) =>
        {
            await requests.MoveNext(context.CancellationToken);
            await responses.WriteAsync(await _interceptor.UnaryServerHandler(requests.Current, context, handler!));
        });

    /// <inheritdoc/>
    public override void AddMethod<TRequest, TResponse>(Method<TRequest, TResponse> method, ClientStreamingServerMethod<TRequest, TResponse>? handler) =>
        Add(method, async (requests, responses, context) =>
            await responses.WriteAsync(await _interceptor.ClientStreamingServerHandler(requests, context, handler!)));

    /// <inheritdoc/>
    public override void AddMethod<TRequest, TResponse>(Method<TRequest, TResponse> method, ServerStreamingServerMethod<TRequest, TResponse>? handler) =>
        Add(method, async (requests, responses, context) =>
        {
            await requests.MoveNext(context.CancellationToken);
            await _interceptor.ServerStreamingServerHandler(requests.Current, responses, context, handler!);
        });

    /// <inheritdoc/>
    public override void AddMethod<TRequest, TResponse>(Method<TRequest, TResponse> method, DuplexStreamingServerMethod<TRequest, TResponse>? handler) =>
        Add(method, (requests, responses, context) => _interceptor.DuplexStreamingServerHandler(requests, responses, context, handler!));

    private void Add<TRequest, TResponse>(Method<TRequest, TResponse> method, DuplexStreamingServerMethod<TRequest, TResponse> handler)
        where TRequest : class
        where TResponse : class => _methods.Add(method.FullName, handler);
}
