using Microsoft.AspNetCore.Connections.Features;
using Tsdb.AspNetCore.Access;
using Tsdb.AspNetCore.Transport;
using Tsdb.Ingest.Writing;
using Tsdb.Storage.StateFiles.Formats;

namespace Tsdb.AspNetCore.Errors;

/// <summary>Converts exceptions to responses in the endpoint's <see cref="ErrorForm"/>, and adds a message to 404 and 405 responses.</summary>
internal sealed partial class ErrorMiddleware(RequestDelegate next, ILogger<ErrorMiddleware> logger)
{
    public async Task InvokeAsync(HttpContext context)
    {
        try
        {
            await next(context);
            if (context.Response is { StatusCode: StatusCodes.Status404NotFound, HasStarted: false } && context.GetEndpoint() is null)
            {
                await ErrorForm.Plain.WriteAsync(context, new Failure(StatusCodes.Status404NotFound, "not_found", "404 page not found"));
            }
            else if (context.Response is { StatusCode: StatusCodes.Status405MethodNotAllowed, HasStarted: false })
            {
                string message = $"Method {context.Request.Method} is not allowed for {context.Request.Path}; use {context.Response.Headers.Allow}.";
                await ErrorForm.Plain.WriteAsync(context, new Failure(StatusCodes.Status405MethodNotAllowed, "method_not_allowed", message));
            }
        }
        catch (Exception error)
        {
            await RespondAsync(context, error);
        }
    }

    private async Task RespondAsync(HttpContext context, Exception error)
    {
        var failure = Failure.Of(error, context.RequestAborted.IsCancellationRequested);
        if (failure.Status == StatusCodes.Status500InternalServerError)
        {
            LogFailed(logger, error, context.Request.Method, context.Request.Path);
        }

        if (context.Response.HasStarted || context.Response.BodyWriter is { CanGetUnflushedBytes: true, UnflushedBytes: > 0 }
            || failure.Status == StatusCodes.Status499ClientClosedRequest)
        {
            // A partial response must not look complete or precede an error, and a 499 has no recipient.
            context.Abort();
            return;
        }

        // A rejected reader, such as a stream beyond the limit, would otherwise keep an idle connection that writers need.
        // A gRPC client may already be sending on it, and would get a broken pipe instead of a status.
        if (failure.Status is StatusCodes.Status401Unauthorized or StatusCodes.Status429TooManyRequests or StatusCodes.Status503ServiceUnavailable
            && RoutePolicy.Of(context).Permission == AccessRights.Read
            && context.Request.ContentType?.StartsWith("application/grpc", StringComparison.Ordinal) != true)
        {
            context.Features.Get<IConnectionLifetimeNotificationFeature>()?.RequestClose();
        }

        context.Response.Clear();
        if (failure.Status == StatusCodes.Status404NotFound) // it may be among what is missing
        {
            Array.ForEach(StaleData.WarningsOf(context), warning => WarningHeader.Add(context.Response, warning));
        }

        await ErrorForm.Of(context).WriteAsync(context, failure with { Message = InterruptedWrite.Complete(failure.Message, error) });
    }

    [LoggerMessage(4, LogLevel.Error, "{Method} {Path} failed")]
    private static partial void LogFailed(ILogger logger, Exception error, string method, string path);
}
