using System.ComponentModel;
using System.Globalization;
using Tsdb.AspNetCore.Endpoints;
using Tsdb.AspNetCore.Endpoints.Admin;
using Tsdb.AspNetCore.Endpoints.Documentation;
using Tsdb.AspNetCore.Json;
using Tsdb.AspNetCore.Transport.Requests;
using Tsdb.Cluster.Repair;
using Tsdb.Server.Clustering;

namespace Tsdb.Server.Endpoints.Admin;

/// <summary><c>POST /api/v1/admin/cluster/verify</c>: compares the samples of the data nodes.</summary>
internal sealed class ClusterVerifyEndpoint(IClusterHost cluster) : IEndpoint
{
    /// <inheritdoc/>
    public void Map(IEndpointRouteBuilder routes) => routes.MapAdmin("/api/v1/admin/cluster/verify", VerifyAsync)
        .Documented(
            "Administration",
            "Compares the samples of the data nodes",
            "Every data node verifies its checksums and hashes all samples older than 1 minute, by UTC day and virtual shard, so the request takes as long as "
            + "reading everything. Days in which retention ends are skipped. isConsistent is false if nodes differ or one could not be compared.",
            new DocumentedParameter("repair", "true to start a full resync of the node that differs from the majority; of two nodes, the replica."));

    private async Task VerifyAsync(HttpContext context)
    {
        bool repair = (await RequestParameters.ReadAsync(context)).Flag("repair");
        VerifyReport report = await cluster.Admin.VerifyAsync(repair, context.RequestAborted);
        var verification = new Verification(
            report.IsConsistent, new Rfc3339Time(report.Through), [.. report.Members.Select(Describe)],
            report.ComparedDays, report.RetentionDays, report.ChangingDays,
            [.. report.Differences.Select(difference => new DayDifference(difference.Day, difference.Shards.ToString(), difference.Minority))],
            report.SchemaDifferences, report.Resyncing, report.RepairError);
        await Envelope.WriteAsync(context, verification, AdminJson.Default.Verification);
    }

    private static MemberDigest Describe(VerifiedMember member) => member.Error is null
        ? new(member.Address, member.IsPrimary, member.SampleCount, member.Digest.ToString("x32", CultureInfo.InvariantCulture), null)
        : new(member.Address, member.IsPrimary, null, null, member.Error);
}

[Description("The result of comparing the data nodes. Days are UTC days with samples.")]
internal sealed record Verification(
    bool IsConsistent, Rfc3339Time Through, MemberDigest[] Members, IReadOnlyList<DateOnly> ComparedDays,
    [property: Description("Skipped because retention ends within them.")] IReadOnlyList<DateOnly> RetentionDays,
    [property: Description("Compared only in part because they were being changed.")] IReadOnlyList<DateOnly> ChangingDays,
    DayDifference[] Differences,
    [property: Description("The nodes whose schema or other state differs from the majority's.")] IReadOnlyList<string> SchemaDifferences,
    [property: Description("The member that was instructed to start a full resync.")] string? Resyncing,
    [property: Description("Why the requested repair was not started.")] string? RepairError);

internal sealed record MemberDigest(string Address, bool IsPrimary, long? Samples, string? Digest, string? Error);

internal sealed record DayDifference(DateOnly Day, [property: Description("Virtual shards, such as 0-127,300.")] string Shards, IReadOnlyList<string> Minority);
