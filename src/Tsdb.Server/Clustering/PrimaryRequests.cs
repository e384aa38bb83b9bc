using System.Buffers;
using Microsoft.Net.Http.Headers;
using Tsdb.AspNetCore.Transport.Requests;
using Tsdb.Cluster.Forwarding;
using Tsdb.Cluster.Membership;
using Tsdb.Model.Errors;
using Tsdb.Server.Clustering.Forwarding;
using Tsdb.Server.Configuration;

namespace Tsdb.Server.Clustering;

/// <summary>Repeats a read at the other primaries, or at any node, for state that only they hold in memory. Safe for concurrent use.</summary>
internal sealed class PrimaryRequests(NodeRuntime runtime, ServerOptions options, TimeProvider time)
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(5);

    /// <inheritdoc cref="IClusterHost.GetFromPrimariesAsync"/>
    public Task<(byte[]? Body, string? Failure)[]> GetAsync(HttpContext context, QueryString query)
    {
        ForwardedRequest request = RequestOf(context, path: null, query);
        IEnumerable<Uri?> primaries = runtime.Role is ClusterMember member
            ? member.Map.Views.Select(group => group.Primary?.Url)
            : [runtime.IsPrimary ? null : runtime.Node.Local.Follows ?? options.Cluster.Follow];
        return Task.WhenAll(primaries.OfType<Uri>().Select(primary => primary != runtime.Node.Local.ClusterAddress
            ? GetAsync(primary, "primary", request, context.RequestAborted)
            : Task.FromResult<(byte[]?, string?)>((null, runtime.IsPrimary ? null : "this node is the primary, but cannot accept writes"))));
    }

    /// <inheritdoc cref="IClusterHost.GetFromNodeAsync"/>
    public Task<(byte[]? Body, string? Failure)> GetAsync(HttpContext context, string node, string path) =>
        GetAsync(new Uri($"https://{node}"), "node", RequestOf(context, path, context.Request.QueryString), context.RequestAborted);

    private ForwardedRequest RequestOf(HttpContext context, string? path, QueryString query)
    {
        context.Features.Set(new ReceiveTime(ReceiveTime.NsOf(context, time)));
        ForwardedRequest own = RequestHead.Of(context);
        return own with
        {
            Method = HttpMethods.Get,
            Target = (path ?? own.Target.Split('?')[0]) + query.Value,
            Headers = [.. own.Headers.Where(header => header.Key != HeaderNames.AcceptEncoding && header.Key != HeaderNames.ContentType)],
            ContentLength = 0,
        };
    }

    private async Task<(byte[]? Body, string? Failure)> GetAsync(Uri node, string role, ForwardedRequest request, CancellationToken cancellationToken)
    {
        string unreachable = $"the {role} {node.Authority} is unreachable";
        if (runtime.Router?.FindOutageAt(node) is not null)
        {
            return (null, unreachable);
        }

        using var timeout = new CancellationTokenSource(Timeout, time);
        using var ended = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, cancellationToken);
        var response = new BufferedResponse();
        try
        {
            await runtime.Node.Forwarder.SendAsync(node, request, AsyncEnumerable.Empty<ReadOnlyMemory<byte>>(), response, () => false, ended.Token);
            return response.Status == StatusCodes.Status200OK
                ? (response.Body.WrittenSpan.ToArray(), null)
                : (null, $"the {role} {node.Authority} responds with status {response.Status}");
        }
        catch (Exception error) when (error is UnavailableException or OperationCanceledException && !cancellationToken.IsCancellationRequested)
        {
            return (null, unreachable);
        }
    }

    private sealed class BufferedResponse : IResponseWriter
    {
        public int Status { get; private set; }

        public ArrayBufferWriter<byte> Body { get; } = new();

        public void Start(ForwardedResponse head) => Status = head.Status;

        public ValueTask WriteAsync(ReadOnlyMemory<byte> body, CancellationToken cancellationToken)
        {
            Body.Write(body.Span);
            return ValueTask.CompletedTask;
        }
    }
}
