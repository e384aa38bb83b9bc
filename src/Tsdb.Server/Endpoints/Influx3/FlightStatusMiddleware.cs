using Microsoft.AspNetCore.Http.Features;
using Tsdb.AspNetCore.Errors;

namespace Tsdb.Server.Endpoints.Influx3;

/// <summary>
/// Ends a Flight call with its gRPC status, on the node that the client called. Within it a call is an ordinary request, which can be forwarded to another
/// node: it fails with an HTTP status, or by being aborted.
/// </summary>
internal sealed class FlightStatusMiddleware(RequestDelegate next)
{
    /// <summary>Serves a request. Must run after <see cref="ErrorMiddleware"/>.</summary>
    public Task InvokeAsync(HttpContext context) =>
        HttpProtocol.IsHttp2(context.Request.Protocol) && ErrorForm.Of(context) is FlightErrorForm ? CallAsync(context) : next(context);

    private async Task CallAsync(HttpContext context)
    {
        HttpResponse response = context.Response;
        response.OnStarting(() =>
        {
            response.StatusCode = response.Headers.ContainsKey(FlightErrorForm.StatusHeader) ? StatusCodes.Status200OK : response.StatusCode;
            return Task.CompletedTask;
        });
        try
        {
            await next(context);
            if (response.StatusCode == StatusCodes.Status200OK && !response.Headers.ContainsKey(FlightErrorForm.StatusHeader))
            {
                response.AppendTrailer(FlightErrorForm.StatusHeader, "0");
            }
        }
        catch (Exception error) when (response.HasStarted)
        {
            var failure = Failure.Of(error, context.RequestAborted.IsCancellationRequested);
            if (failure.Status is StatusCodes.Status499ClientClosedRequest or StatusCodes.Status500InternalServerError)
            {
                throw; // to be logged, and to reset the stream
            }

            FlightErrorForm.AddTo(context.Features.GetRequiredFeature<IHttpResponseTrailersFeature>().Trailers, failure);
        }
    }
}
