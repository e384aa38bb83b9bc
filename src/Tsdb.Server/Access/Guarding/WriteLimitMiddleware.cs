using Tsdb.AspNetCore.Access;
using Tsdb.AspNetCore.Errors;
using Tsdb.AspNetCore.Tenants;
using Tsdb.Storage.StateFiles.Formats;

namespace Tsdb.Server.Access.Guarding;

/// <summary>Rejects the writes of a tenant that exceeds its rate or storage limit. Runs on the primary, before the body is read.</summary>
internal sealed class WriteLimitMiddleware(RequestDelegate next, TimeProvider time)
{
    private static readonly TimeSpan RejectionDelay = TimeSpan.FromMilliseconds(100); // otherwise a client that retries immediately would keep a core busy

    public Task InvokeAsync(HttpContext context) =>
        RoutePolicy.Of(context).Permission == AccessRights.Write && context.Tenant().CheckWriteLimits() is { } rejection
            ? RejectAsync(context, rejection)
            : next(context);

    // Does not throw: an exception costs more than a write.
    private async Task RejectAsync(HttpContext context, Exception rejection)
    {
        await Task.Delay(RejectionDelay, time, context.RequestAborted);
        await ErrorForm.Of(context).WriteAsync(context, Failure.Of(rejection, clientLeft: false));
    }
}
