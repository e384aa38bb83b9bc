using System.Diagnostics;
using System.Diagnostics.Metrics;
using Tsdb.AspNetCore.Endpoints.Otlp;

namespace Tsdb.Server.Endpoints.Otlp;

/// <summary>
/// Records the requests of the OTLP ports in ASP.NET's <c>http.server.request.duration</c>, which only the host's own listeners report to. Safe for
/// concurrent use.
/// </summary>
internal sealed class OtlpPortMetrics(IMeterFactory meters, TimeProvider time)
{
    // Meter, name, unit and description are those of the host's instrument, which makes the two one metric.
    private readonly Histogram<double> _duration = meters.Create("Microsoft.AspNetCore.Hosting")
        .CreateHistogram<double>("http.server.request.duration", "s", "Duration of HTTP server requests.");

    /// <summary>Serves a request and records it.</summary>
    /// <param name="context">The request.</param>
    /// <param name="isGrpc">True for a gRPC call.</param>
    /// <param name="serve">Serves it and returns the HTTP status; for gRPC, where that is always 200, the status that OTLP/HTTP would have had.</param>
    public async Task MeasureAsync(HttpContext context, bool isGrpc, Func<HttpContext, Task<int>> serve)
    {
        long started = time.GetTimestamp();
        int status = StatusCodes.Status500InternalServerError;
        try
        {
            status = await serve(context);
        }
        finally
        {
            bool isAborted = context.RequestAborted.IsCancellationRequested && !context.Response.HasStarted;
            var tags = new TagList
            {
                { "http.request.method", HttpMethods.IsPost(context.Request.Method) ? HttpMethods.Post : "_OTHER" },
                { "http.response.status_code", isAborted ? StatusCodes.Status499ClientClosedRequest : status },
                { "network.protocol.version", HttpProtocol.IsHttp2(context.Request.Protocol) ? "2" : "1.1" },
                { "url.scheme", context.Request.Scheme },
            };
            if (context.Request.Path == OtlpMetricsEndpoint.Path)
            {
                tags.Add("http.route", OtlpMetricsEndpoint.Path);
            }

            if (isGrpc)
            {
                tags.Add("rpc.system", "grpc");
            }

            _duration.Record(time.GetElapsedTime(started).TotalSeconds, tags);
        }
    }
}
