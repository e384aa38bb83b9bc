using Microsoft.AspNetCore.Http.Features;

namespace Tsdb.AspNetCore.Transport;

/// <summary>
/// Runs short requests on the socket event threads, which saves waking a pool thread (decision 0023). An endpoint opts in with <see cref="Allowed"/> as
/// metadata, and must then offload slow work itself. All other requests, including their body reads, move to the thread pool.
/// </summary>
internal sealed class InlineRequests
{
    // The runtime reads it once, before the first socket. There is no other way to configure it.
    private const string InlineCompletions = "DOTNET_SYSTEM_NET_SOCKETS_INLINE_COMPLETIONS";

    /// <summary>The endpoint metadata.</summary>
    public static InlineRequests Allowed { get; } = new();

    /// <summary>Enables inline socket completions unless the environment sets the variable. It has no effect after the first socket is opened.</summary>
    public static void Enable() => Environment.SetEnvironmentVariable(InlineCompletions, Environment.GetEnvironmentVariable(InlineCompletions) ?? "1");

    /// <summary>The middleware that moves the other requests to the thread pool.</summary>
    public static Task DispatchAsync(HttpContext context, RequestDelegate next) =>
        context.GetEndpoint()?.Metadata.GetMetadata<InlineRequests>() is null ? RunOnPoolAsync(context, next) : next(context);

    private static async Task RunOnPoolAsync(HttpContext context, RequestDelegate next)
    {
        if (context.Features.Get<IHttpRequestBodyDetectionFeature>()?.CanHaveBody ?? true)
        {
            PoolPipeReader.Install(context);
        }

        await PoolThread.Entered;
        await next(context);
    }
}
