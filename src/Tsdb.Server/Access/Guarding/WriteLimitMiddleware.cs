using Tsdb.Server.Errors;
using Tsdb.Server.Tenants;

namespace Tsdb.Server.Access.Guarding;

/// <summary>Refuses the writes of a tenant that is over its rate or its bytes, before their bodies are read, at the server that takes writes.</summary>
internal sealed class WriteLimitMiddleware(RequestDelegate next, TimeProvider time)
{
    private static readonly TimeSpan Held = TimeSpan.FromMilliseconds(100); // a sender that tries again at once would else keep a processor busy

    /// <summary>Serves a request whose tenant is known.</summary>
    public Task InvokeAsync(HttpContext context) =>
        RoutePolicy.Of(context).Permission == AccessRights.Write && context.Tenant().RefuseWrite() is { } refusal
            ? RefuseAsync(context, refusal)
            : next(context);

    // Nothing is thrown: that takes longer than a write.
    private async Task RefuseAsync(HttpContext context, Exception refusal)
    {
        await Task.Delay(Held, time, context.RequestAborted);
        await ErrorForm.Of(context).WriteAsync(context, Failure.Of(refusal, clientLeft: false));
    }
}
