using System.Collections.Concurrent;
using System.Net;
using Google.Protobuf;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Tsdb.Testing.Processes;

namespace Tsdb.Server.Tests.Telemetry;

/// <summary>An OTLP receiver on a free port that stores the traces, logs and metrics it receives.</summary>
internal sealed class OtlpReceiver : IAsyncDisposable
{
    private const int GrpcPrefixBytes = 5;

    private readonly ConcurrentQueue<(string Path, ByteString Message)> _requests = new();
    private WebApplication _application = null!;

    public string Address => _application.Urls.Single();

    /// <summary>The spans received so far. IDs are hexadecimal, and Text is the whole encoded span.</summary>
    public IEnumerable<(string Trace, string Id, string Parent, string Name, string Text)> Spans =>
        from span in ItemsOf("trace")
        select (Hex(span, 1), Hex(span, 2), Hex(span, 4), Fields(span, 5).Single().ToStringUtf8(), span.ToStringUtf8());

    public IEnumerable<(string Trace, string Text)> Logs => ItemsOf("logs").Select(record => (Hex(record, 9), record.ToStringUtf8()));

    public IEnumerable<string> Metrics => ItemsOf("metrics").Select(metric => Fields(metric, 1).Single().ToStringUtf8());

    public static async Task<OtlpReceiver> StartAsync(bool isGrpc)
    {
        WebApplicationBuilder builder = WebApplication.CreateEmptyBuilder(new());
        builder.WebHost.UseKestrelCore().ConfigureKestrel(kestrel =>
            kestrel.Listen(IPAddress.Loopback, 0, listener => listener.Protocols = isGrpc ? HttpProtocols.Http2 : HttpProtocols.Http1));
        var receiver = new OtlpReceiver { _application = builder.Build() };
        receiver._application.Run(async context =>
        {
            using var body = new MemoryStream();
            await context.Request.Body.CopyToAsync(body);
            receiver._requests.Enqueue((context.Request.Path, ByteString.CopyFrom(body.ToArray().AsSpan(isGrpc ? GrpcPrefixBytes : 0))));
            if (isGrpc)
            {
                context.Response.ContentType = "application/grpc";
                context.Response.AppendTrailer("grpc-status", "0");
                await context.Response.Body.WriteAsync(new byte[GrpcPrefixBytes]);
            }
        });
        await receiver._application.StartAsync();
        return receiver;
    }

    public Task UntilAsync(Func<bool> condition) => Eventually.HoldsAsync(
        () => Task.FromResult(condition()), Eventually.MaxWait, () => $"Spans received: {string.Join(", ", Spans.Select(span => span.Name).Distinct())}");

    public ValueTask DisposeAsync() => _application.DisposeAsync();

    private static string Hex(ByteString message, int number) => string.Concat(Fields(message, number).Select(id => Convert.ToHexStringLower(id.Span)));

    private static IEnumerable<ByteString> Fields(ByteString message, int number)
    {
        using CodedInputStream input = message.CreateCodedInput();
        for (uint tag; (tag = input.ReadTag()) != 0;)
        {
            if (WireFormat.GetTagFieldNumber(tag) == number)
            {
                yield return input.ReadBytes();
            }
            else
            {
                input.SkipLastField();
            }
        }
    }

    private IEnumerable<ByteString> ItemsOf(string signal) =>
        from request in _requests
        where request.Path.Contains(signal, StringComparison.Ordinal)
        from resource in Fields(request.Message, 1)
        from scope in Fields(resource, 2)
        from item in Fields(scope, 2)
        select item;
}
