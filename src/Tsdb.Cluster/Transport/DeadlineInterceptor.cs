using Grpc.Core;
using Grpc.Core.Interceptors;

namespace Tsdb.Cluster.Transport;

/// <summary>Gives unary calls a default deadline, so that no caller waits forever for an unreachable node.</summary>
internal sealed class DeadlineInterceptor(TimeProvider time) : Interceptor
{
    private static readonly TimeSpan DefaultTimeout = TimeSpan.FromSeconds(10);

    /// <inheritdoc/>
    public override AsyncUnaryCall<TResponse> AsyncUnaryCall<TRequest, TResponse>(
        TRequest request, ClientInterceptorContext<TRequest, TResponse> context, AsyncUnaryCallContinuation<TRequest, TResponse> continuation) =>
        continuation(request, context.Options.Deadline is null ? WithDeadline(context) : context);

    private ClientInterceptorContext<TRequest, TResponse> WithDeadline<TRequest, TResponse>(ClientInterceptorContext<TRequest, TResponse> context)
        where TRequest : class
        where TResponse : class =>
        new(context.Method, context.Host, context.Options.WithDeadline((time.GetUtcNow() + DefaultTimeout).UtcDateTime));
}
