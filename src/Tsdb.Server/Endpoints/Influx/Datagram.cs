using System.Net;
using Microsoft.AspNetCore.Http.Features;
using Tsdb.AspNetCore.Endpoints.Influx;
using Tsdb.AspNetCore.Transport.Requests;
using Tsdb.Server.Configuration;

namespace Tsdb.Server.Endpoints.Influx;

/// <summary>A UDP datagram of line protocol.</summary>
/// <param name="Lines">Its content.</param>
/// <param name="Sender">Its source address.</param>
/// <param name="ReceivedNs">The time of its lines without a timestamp.</param>
internal sealed record Datagram(byte[] Lines, IPAddress Sender, long ReceivedNs)
{
    private const int OverheadBytes = 160;

    /// <summary>The approximate memory that it takes in a queue.</summary>
    public int SizeBytes => Lines.Length + OverheadBytes;

    /// <summary>Writes the lines as an in-process request to <c>/write</c>, which is authorized, limited and forwarded like any other.</summary>
    /// <param name="udp">The parameters of the request.</param>
    /// <param name="contexts">Creates the request.</param>
    /// <param name="pipeline">Serves it.</param>
    /// <param name="cancellationToken">Aborts it.</param>
    /// <returns>The status and the error message of the response.</returns>
    public async Task<(int Status, string Error)> WriteAsync(
        UdpOptions udp, IHttpContextFactory contexts, RequestDelegate pipeline, CancellationToken cancellationToken)
    {
        var response = new Response();
        var features = new FeatureCollection();
        features.Set<IHttpRequestFeature>(new HttpRequestFeature
        {
            Protocol = HttpProtocol.Http11,
            Scheme = Uri.UriSchemeHttp,
            Method = HttpMethods.Post,
            Path = InfluxDialect.V1.Path,
            QueryString = QueryString.Create("db", udp.Database).Add("precision", udp.Precision ?? "").Value!,
            Headers = { ContentLength = Lines.Length, UserAgent = "UDP", Authorization = udp.Token is null ? null : $"Bearer {udp.Token}" },
            Body = new MemoryStream(Lines, writable: false),
        });
        features.Set<IHttpResponseFeature>(response);
        features.Set<IHttpResponseBodyFeature>(new StreamResponseBodyFeature(Stream.Null));
        features.Set<IHttpConnectionFeature>(new HttpConnectionFeature { RemoteIpAddress = Sender });
        features.Set<IHttpRequestLifetimeFeature>(new HttpRequestLifetimeFeature { RequestAborted = cancellationToken });
        features.Set(new ReceiveTime(ReceivedNs));
        HttpContext context = contexts.Create(features);
        try
        {
            await pipeline(context);
            return (response.StatusCode, response.Headers[InfluxErrorForm.Header].ToString());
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
