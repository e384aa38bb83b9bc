using Tsdb.Cluster.Membership;
using Tsdb.Cluster.Nodes;
using Tsdb.Server.Access;
using Tsdb.Server.Clustering;
using Tsdb.Server.Endpoints.Documentation;
using Tsdb.Server.Errors;
using Tsdb.Server.Json;

namespace Tsdb.Server.Endpoints.Status;

/// <summary><c>/api/v1/status/cluster</c>: the nodes of the cluster and any problems.</summary>
internal sealed class ClusterStatusEndpoint(IClusterHost cluster) : IEndpoint
{
    /// <inheritdoc/>
    public void Map(IEndpointRouteBuilder routes) => routes
        .MapGet("/api/v1/status/cluster", HandleAsync)
        .WithMetadata(RoutePolicy.ServerStatus, ErrorForm.Prometheus)
        .Documented(
            "Status",
            "Lists the nodes of the cluster",
            "This one first. In a cluster that decides by itself who takes writes these are all members, each with number, role, zone, and the virtual shards "
            + "that it leads, holds, and has in sync; missing says what is not as it should be, and hasMajority whether most voters respond. Beside a "
            + "standby these are the nodes heard of since the start. task says what each does, and follows whom it follows; all that was on that one's disk "
            + "at completeThrough is here, too; trouble says why a node did not answer.");

    // Routing reads the attributes of the handler. Those of an async method reference all its types, which would load Tsdb.Cluster into every server.
    private Task HandleAsync(HttpContext context) => RespondAsync(context);

    private async Task RespondAsync(HttpContext context)
    {
        ClusterStatus? status = await cluster.Admin.ReadStatusAsync(context.RequestAborted);
        JsonOutput output = Envelope.Begin(context);
        output.Raw("{"u8);
        if (status is not null)
        {
            output.Raw("\"mapVersion\":"u8);
            output.Integer(status.MapVersion);
            output.Raw(status.HasMajority ? ",\"hasMajority\":true,\"missing\":["u8 : ",\"hasMajority\":false,\"missing\":["u8);
            WriteEach(output, status.Missing, text => output.Text(text));
            output.Raw("],"u8);
        }

        output.Raw("\"nodes\":["u8);
        if (status is not null)
        {
            WriteEach(output, status.Members, member => Write(output, member));
        }
        else
        {
            WriteEach(output, cluster.Admin.ListKnownNodes(), node => WriteNode(output, node));
        }

        output.Raw("]}"u8);
        await Envelope.EndAsync(context, output, [], []);
    }

    private static void WriteEach<T>(JsonOutput output, IReadOnlyList<T> items, Action<T> write)
    {
        foreach ((int i, T item) in items.Index())
        {
            output.Raw(i == 0 ? ""u8 : ","u8);
            write(item);
        }
    }

    private static void Write(JsonOutput output, MemberStatus member)
    {
        output.Raw("{\"number\":"u8);
        output.Integer(member.Number);
        output.Raw(",\"role\":"u8);
        output.Text(member.Role);
        WriteUnlessEmpty(output, ",\"zone\":"u8, member.Zone);
        output.Raw(",\"leads\":"u8);
        output.Integer(member.Leads);
        output.Raw(",\"copies\":"u8);
        output.Integer(member.Copies);
        output.Raw(",\"copiesInSync\":"u8);
        output.Integer(member.CopiesInSync);
        output.Raw(member.IsDrained ? ",\"isDrained\":true,"u8 : ","u8);
        WriteProperties(output, member.Node);
        output.Raw("}"u8);
    }

    private static void WriteNode(JsonOutput output, NodeStatus node)
    {
        output.Raw("{"u8);
        WriteProperties(output, node);
        output.Raw("}"u8);
    }

    private static void WriteProperties(JsonOutput output, NodeStatus node)
    {
        output.Raw("\"clusterAddress\":"u8);
        output.Text(node.ClusterAddress);
        WriteUnlessEmpty(output, ",\"clientAddress\":"u8, node.ClientAddress);
        WriteUnlessEmpty(output, ",\"id\":"u8, node.Id);
        WriteUnlessEmpty(output, ",\"version\":"u8, node.Version);
        WriteUnlessEmpty(output, ",\"task\":"u8, node.Task);
        WriteUnlessEmpty(output, ",\"follows\":"u8, node.Follows);
        WriteUnlessEmpty(output, ",\"trouble\":"u8, node.Trouble);
        if (node.Heard is { } heard)
        {
            output.Raw(",\"lastHeard\":"u8);
            output.Timestamp(heard.ToUnixTimeMilliseconds());
            if (node.CompleteThrough is { } completeThrough)
            {
                output.Raw(",\"completeThrough\":"u8);
                output.Timestamp(completeThrough.ToUnixTimeMilliseconds());
            }

            output.Raw(",\"clockAheadMs\":"u8);
            output.Integer((long)node.ClockAhead.TotalMilliseconds);
        }
    }

    private static void WriteUnlessEmpty(JsonOutput output, ReadOnlySpan<byte> name, string? text)
    {
        if (!string.IsNullOrEmpty(text))
        {
            output.Raw(name);
            output.Text(text);
        }
    }
}
