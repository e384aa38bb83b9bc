using System.Globalization;
using Tsdb.Cluster.Repair;
using Tsdb.Server.Access;
using Tsdb.Server.Clustering;
using Tsdb.Server.Endpoints.Documentation;
using Tsdb.Server.Errors;
using Tsdb.Server.Json;
using Tsdb.Server.Transport;
using Tsdb.Server.Transport.Requests;

namespace Tsdb.Server.Endpoints.Admin;

/// <summary><c>POST /api/v1/admin/cluster/verify</c>: compares the samples of the data nodes.</summary>
internal sealed class ClusterVerifyEndpoint(IClusterHost cluster) : IEndpoint
{
    /// <inheritdoc/>
    public void Map(IEndpointRouteBuilder routes) => routes
        .MapPost("/api/v1/admin/cluster/verify", HandleAsync)
        .WithMetadata(RoutePolicy.ServerAdmin, ErrorForm.Prometheus, ChangingEndpoint.Instance)
        .Documented(
            "Administration",
            "Compares the samples of the data nodes",
            "Every data node verifies its checksums and hashes all samples older than 1 minute, by UTC day and virtual shard, so the request takes as long as "
            + "reading everything. Days in which retention ends are skipped. isConsistent is false if nodes differ or one could not be compared.",
            new DocumentedParameter("repair", "true to start a full resync of the node that differs from the majority; of two nodes, the replica."));

    // Routing reads the attributes of the handler. Those of an async method reference all its types, which would load Tsdb.Cluster into every server.
    private Task HandleAsync(HttpContext context) => VerifyAsync(context);

    private async Task VerifyAsync(HttpContext context)
    {
        bool repair = (await RequestParameters.ReadAsync(context)).Flag("repair");
        VerifyReport report = await cluster.Admin.VerifyAsync(repair, context.RequestAborted);
        JsonOutput output = Envelope.Begin(context);
        output.Raw(report.IsConsistent ? "{\"isConsistent\":true,\"through\":"u8 : "{\"isConsistent\":false,\"through\":"u8);
        output.Text(report.Through.UtcDateTime.ToString("yyyy-MM-dd'T'HH:mm:ss'Z'", CultureInfo.InvariantCulture));
        WriteArray(output, ",\"members\":"u8, report.Members, Write);
        WriteArray(output, ",\"comparedDays\":"u8, report.ComparedDays, Write);
        WriteArray(output, ",\"retentionDays\":"u8, report.RetentionDays, Write);
        WriteArray(output, ",\"changingDays\":"u8, report.ChangingDays, Write);
        WriteArray(output, ",\"differences\":"u8, report.Differences, Write);
        WriteUnlessNull(output, ",\"resyncing\":"u8, report.Resyncing);
        WriteUnlessNull(output, ",\"repairError\":"u8, report.RepairError);
        output.Raw("}"u8);
        await Envelope.EndAsync(context, output, [], []);
    }

    private static void Write(JsonOutput output, DateOnly day) => output.Text(day.ToString("O", CultureInfo.InvariantCulture));

    private static void Write(JsonOutput output, VerifiedMember member)
    {
        output.Raw("{\"address\":"u8);
        output.Text(member.Address);
        output.Raw(member.IsPrimary ? ",\"isPrimary\":true"u8 : ",\"isPrimary\":false"u8);
        if (member.Error is null)
        {
            output.Raw(",\"samples\":"u8);
            output.Integer(member.SampleCount);
            output.Raw(",\"digest\":"u8);
            output.Text(member.Digest.ToString("x32", CultureInfo.InvariantCulture));
        }

        WriteUnlessNull(output, ",\"error\":"u8, member.Error);
        output.Raw("}"u8);
    }

    private static void Write(JsonOutput output, ContentDifference difference)
    {
        output.Raw("{\"day\":"u8);
        Write(output, difference.Day);
        output.Raw(",\"shards\":"u8);
        output.Text(difference.Shards.ToString());
        WriteArray(output, ",\"minority\":"u8, difference.Minority, static (json, address) => json.Text(address));
        output.Raw("}"u8);
    }

    private static void WriteArray<T>(JsonOutput output, ReadOnlySpan<byte> name, IReadOnlyList<T> items, Action<JsonOutput, T> write)
    {
        output.Raw(name);
        output.Raw("["u8);
        foreach ((int i, T item) in items.Index())
        {
            output.Raw(i == 0 ? ""u8 : ","u8);
            write(output, item);
        }

        output.Raw("]"u8);
    }

    private static void WriteUnlessNull(JsonOutput output, ReadOnlySpan<byte> name, string? text)
    {
        if (text is not null)
        {
            output.Raw(name);
            output.Text(text);
        }
    }
}
