using System.Globalization;
using System.Net;
using System.Text.RegularExpressions;
using Microsoft.AspNetCore.Http.Features;
using Tsdb.AspNetCore.Endpoints.Influx;
using Tsdb.AspNetCore.Transport.Requests;
using Tsdb.Embedded.Configuration;

namespace Tsdb.Server.Transport;

/// <summary>Line protocol that has not arrived over HTTP.</summary>
/// <param name="Lines">The body.</param>
/// <param name="Query">The parameters of <c>/write</c>.</param>
/// <param name="Token">The access token; null for an anonymous write.</param>
/// <param name="UserAgent">The name of the protocol.</param>
/// <param name="Sender">The address of its origin.</param>
internal sealed record InProcessWrite(ArraySegment<byte> Lines, QueryString Query, string? Token, string UserAgent, IPAddress Sender)
{
    /// <summary>Null for the current time.</summary>
    public ReceiveTime? Received { get; init; }

    /// <summary>Called after the request has succeeded, while its context is valid.</summary>
    public Action<HttpContext>? OnSuccess { get; init; }
}

/// <summary>The status and the error message of a response.</summary>
internal sealed partial record InProcessResponse(int Status, string Error)
{
    public bool IsSuccess => Status == StatusCodes.Status204NoContent;

    /// <summary>True if lines were rejected, and any others stored.</summary>
    public bool IsPartial => Status == StatusCodes.Status400BadRequest && Partial().IsMatch(Error);

    /// <summary>The number of rejected lines, at least 1. The response may come from another node, so only its message has it.</summary>
    public long RejectedLines => Partial().Match(Error).Groups[1] is { Success: true } count ? long.Parse(count.ValueSpan, CultureInfo.InvariantCulture) : 1;

    /// <summary>Says why the write has failed, given the setting of its token.</summary>
    public string Describe(Setting token) => Status is StatusCodes.Status401Unauthorized or StatusCodes.Status403Forbidden
        ? $"{token.Key} must be a token that may write"
        : $"status {Status}: {Error.TrimEnd('.')}";

    [GeneratedRegex(@"\A(?:partial write|unable to parse): (?:([0-9]{1,9}) of [0-9]+ lines)?")]
    private static partial Regex Partial();
}

/// <summary>Passes writes to the server's HTTP pipeline, where they are authorized, limited and routed like any other. Safe for concurrent use.</summary>
internal sealed class InProcessWriter(IHttpContextFactory contexts)
{
    private RequestDelegate? _pipeline; // set while the application is built

    public RequestDelegate CapturePipeline(RequestDelegate pipeline) => _pipeline = pipeline;

    public async Task<InProcessResponse> WriteAsync(InProcessWrite write, CancellationToken cancellationToken)
    {
        var response = new Response();
        var features = new FeatureCollection();
        features.Set<IHttpRequestFeature>(new HttpRequestFeature
        {
            Protocol = HttpProtocol.Http11,
            Scheme = Uri.UriSchemeHttp,
            Method = HttpMethods.Post,
            Path = InfluxDialect.V1.Path,
            QueryString = write.Query.Value!,
            Headers = { ContentLength = write.Lines.Count, UserAgent = write.UserAgent, Authorization = write.Token is null ? null : $"Bearer {write.Token}" },
            Body = new MemoryStream(write.Lines.Array!, write.Lines.Offset, write.Lines.Count, writable: false),
        });
        features.Set<IHttpResponseFeature>(response);
        features.Set<IHttpResponseBodyFeature>(new StreamResponseBodyFeature(Stream.Null));
        features.Set<IHttpConnectionFeature>(new HttpConnectionFeature { RemoteIpAddress = write.Sender });
        features.Set<IHttpRequestLifetimeFeature>(new HttpRequestLifetimeFeature { RequestAborted = cancellationToken });
        features.Set(write.Received);
        HttpContext context = contexts.Create(features);
        try
        {
            await _pipeline!(context);
            var outcome = new InProcessResponse(response.StatusCode, response.Headers[InfluxErrorForm.Header].ToString());
            if (outcome.IsSuccess)
            {
                write.OnSuccess?.Invoke(context);
            }

            return outcome;
        }
        finally
        {
            await context.Response.CompleteAsync();
            await response.NotifyCompletedAsync();
            contexts.Dispose(context);
        }
    }

    // The base class ignores the callbacks, which release the request's memory.
    private sealed class Response : HttpResponseFeature
    {
        private readonly Stack<(Func<object, Task> Callback, object State)> _onCompleted = [];

        public override void OnCompleted(Func<object, Task> callback, object state) => _onCompleted.Push((callback, state));

        public async Task NotifyCompletedAsync()
        {
            while (_onCompleted.TryPop(out (Func<object, Task> Callback, object State) next))
            {
                await next.Callback(next.State);
            }
        }
    }
}
