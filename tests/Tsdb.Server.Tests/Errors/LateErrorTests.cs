using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;
using Tsdb.AspNetCore.Access;
using Tsdb.AspNetCore.Endpoints;
using Tsdb.AspNetCore.Errors;
using Tsdb.AspNetCore.Json;

namespace Tsdb.Server.Tests.Errors;

/// <summary>An error that occurs while a response is still buffered replaces the response; it is never appended to it.</summary>
public sealed class LateErrorTests
{
    private RunningServer _server = null!;

    [OneTimeSetUp]
    public async Task StartAsync() => _server = await RunningServer.StartAsync(services => services.AddSingleton<IEndpoint>(new LateEndpoint()));

    [OneTimeTearDown]
    public async Task StopAsync() => await _server.DisposeAsync();

    [TestCase(10, "identity")]
    [TestCase(10, "gzip")]
    [TestCase(100_000, "identity")]
    [TestCase(100_000, "gzip")]
    public async Task Response_TimesOutBeforeFirstByte_ContainsOnlyError(int bytes, string encoding)
    {
        using var request = new HttpRequestMessage(HttpMethod.Get, $"/late?bytes={bytes}");
        request.Headers.Add("Accept-Encoding", encoding);
        using HttpResponseMessage response = await _server.Client.SendAsync(request);
        await using Stream body = await response.Content.ReadAsStreamAsync();
        await using Stream decoded = response.Content.Headers.ContentEncoding.Contains("gzip")
            ? new System.IO.Compression.GZipStream(body, System.IO.Compression.CompressionMode.Decompress) : body;
        using var reader = new StreamReader(decoded);

        Assert.That((int)response.StatusCode, Is.EqualTo(503));
        Assert.That(await reader.ReadToEndAsync(), Is.EqualTo("""{"status":"error","errorType":"timeout","error":"too late"}"""));
    }

    [Test]
    public void Response_TooLargeToBuffer_IsAborted() => Assert.That(
        async () => await _server.Client.GetAsync("/late?bytes=3000000"), Throws.TypeOf<HttpRequestException>());

    private sealed class LateEndpoint : IEndpoint
    {
        public void Map(IEndpointRouteBuilder routes) => routes.MapGet("/late", HandleAsync).WithMetadata(RoutePolicy.AnyReader, ErrorForm.Prometheus);

        private static async Task HandleAsync(HttpContext context)
        {
            JsonOutput output = Envelope.Begin(context);
            output.Raw(new byte[int.Parse(context.Request.Query["bytes"]!, System.Globalization.CultureInfo.InvariantCulture)]);
            try
            {
                await Envelope.EndAsync(output, [], [], new CancellationToken(canceled: true));
            }
            catch (OperationCanceledException)
            {
                throw new TimeoutException("too late");
            }
        }
    }
}
