using Grpc.Core;
using Microsoft.AspNetCore.Http;
using Tsdb.Cluster.Security;

namespace Tsdb.Cluster.Tests.Simulation.Network;

/// <summary>The server-side context of a simulated call.</summary>
internal sealed class SimulatedContext : ServerCallContext
{
    private readonly CancellationToken _ended;

    public SimulatedContext(NodeIdentity caller, CancellationToken ended)
    {
        _ended = ended;
        var http = new DefaultHttpContext();
        http.Connection.ClientCertificate = caller.Certificate;
        UserStateCore["__HttpContext"] = http; // where ServerCallContext.GetHttpContext looks for it
    }

    protected override string MethodCore => "";

    protected override string HostCore => "";

    protected override string PeerCore => "";

    protected override DateTime DeadlineCore => DateTime.MaxValue;

    protected override Metadata RequestHeadersCore { get; } = [];

    protected override CancellationToken CancellationTokenCore => _ended;

    protected override Metadata ResponseTrailersCore { get; } = [];

    protected override Status StatusCore { get; set; }

    protected override WriteOptions? WriteOptionsCore { get; set; }

    protected override AuthContext AuthContextCore { get; } = new(null, []);

    protected override IDictionary<object, object> UserStateCore { get; } = new Dictionary<object, object>();

    protected override ContextPropagationToken CreatePropagationTokenCore(ContextPropagationOptions? options) => throw new NotSupportedException();

    protected override Task WriteResponseHeadersAsyncCore(Metadata responseHeaders) => Task.CompletedTask;
}
