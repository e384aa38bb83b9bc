using System.Buffers;
using Microsoft.Net.Http.Headers;
using Tsdb.AspNetCore.Transport.Requests;
using Tsdb.Cluster.Forwarding;
using Tsdb.Cluster.Membership;
using Tsdb.Model.Errors;
using Tsdb.Server.Clustering.Forwarding;
using Tsdb.Server.Configuration;

namespace Tsdb.Server.Clustering;

/// <summary>Repeats a read at the other primaries, for state that only they hold in memory. Safe for concurrent use.</summary>
internal sealed class PrimaryRequests(NodeRuntime runtime, ServerOptions options, TimeProvider time)
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(5);

    /// <inheritdoc cref="IClusterHost.GetFromPrimariesAsync"/>
    public Task<(byte[]? Body, string? Failure)[]> GetAsync(HttpContext context, QueryString query)
    {
        context.Features.Set(new ReceiveTime(ReceiveTime.NsOf(context, time)));
        ForwardedRequest own = RequestHead.Of(context);
        ForwardedRequest request = own with
        {
            Method = HttpMethods.Get,
            Target = own.Target.Split('?')[0] + query.Value,
            Headers = [.. own.Headers.Where(header => header.Key != HeaderNames.AcceptEncoding && header.Key != HeaderNames.ContentType)],
            ContentLength = 0,
        };
        IEnumerable<Uri?> primaries = runtime.Role is ClusterMember member
            ? member.Map.Views.Select(group => group.Primary?.Url)
            : [runtime.IsPrimary ? null : runtime.Node.Local.Follows ?? options.Cluster.Follow];
        return Task.WhenAll(primaries.OfType<Uri>().Select(primary => primary != runtime.Node.Local.ClusterAddress
            ? GetAsync(primary, request, context.RequestAborted)
            : Task.FromResult<(byte[]?, string?)>((null, runtime.IsPrimary ? null : "this node is the primary, but cannot accept writes"))));
    }

    private async Task<(byte[]? Body, string? Failure)> GetAsync(Uri primary, ForwardedRequest request, CancellationToken cancellationToken)
    {
        string unreachable = $"the primary {primary.Authority} is unreachable";
        if (runtime.Router?.FindOutageAt(primary) is not null)
        {
            return (null, unreachable);
        }

        using var timeout = new CancellationTokenSource(Timeout, time);
        using var ended = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, cancellationToken);
        var response = new BufferedResponse();
        try
        {
            await runtime.Node.Forwarder.SendAsync(primary, request, AsyncEnumerable.Empty<ReadOnlyMemory<byte>>(), response, () => false, ended.Token);
            return response.Status == StatusCodes.Status200OK
                ? (response.Body.WrittenSpan.ToArray(), null)
                : (null, $"the primary {primary.Authority} responds with status {response.Status}");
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
