using Grpc.Core;
using Grpc.Core.Interceptors;
using Tsdb.Model.Errors;

namespace Tsdb.Cluster.Transport;

/// <summary>Maps a <see cref="TsdbException"/> to a gRPC status with its message. Other exceptions are bugs, which this node logs.</summary>
internal sealed class ErrorStatusInterceptor : Interceptor
{
    /// <inheritdoc/>
    public override Task<TResponse> UnaryServerHandler<TRequest, TResponse>(
        TRequest request, ServerCallContext context, UnaryServerMethod<TRequest, TResponse> continuation) => MapErrorsAsync(
            () => continuation(request, context));

    /// <inheritdoc/>
    public override Task<TResponse> ClientStreamingServerHandler<TRequest, TResponse>(
        IAsyncStreamReader<TRequest> requestStream, ServerCallContext context, ClientStreamingServerMethod<TRequest, TResponse> continuation) =>
        MapErrorsAsync(() => continuation(requestStream, context));

    /// <inheritdoc/>
    public override Task ServerStreamingServerHandler<TRequest, TResponse>(
        TRequest request,
        IServerStreamWriter<TResponse> responseStream,
        ServerCallContext context,
        ServerStreamingServerMethod<TRequest, TResponse> continuation) => MapErrorsAsync(() => StreamedAsync(continuation(request, responseStream, context)));

    /// <inheritdoc/>
    public override Task DuplexStreamingServerHandler<TRequest, TResponse>(
        IAsyncStreamReader<TRequest> requestStream,
        IServerStreamWriter<TResponse> responseStream,
        ServerCallContext context,
        DuplexStreamingServerMethod<TRequest, TResponse> continuation) => MapErrorsAsync(
            () => StreamedAsync(continuation(requestStream, responseStream, context)));

    private static async Task<bool> StreamedAsync(Task call)
    {
        await call.ConfigureAwait(false);
        return true;
    }

    private static async Task<T> MapErrorsAsync<T>(Func<Task<T>> call)
    {
        try
        {
            return await call().ConfigureAwait(false);
        }
        catch (TsdbException reason)
        {
            StatusCode status = reason is UnavailableException ? StatusCode.Unavailable : StatusCode.FailedPrecondition;
            throw new RpcException(new Status(status, reason.Message));
        }
    }
}
