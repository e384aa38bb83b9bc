using System.ComponentModel;
using Tsdb.AspNetCore.Access;
using Tsdb.AspNetCore.Endpoints;
using Tsdb.AspNetCore.Endpoints.Documentation;
using Tsdb.AspNetCore.Errors;
using Tsdb.AspNetCore.Json;
using Tsdb.AspNetCore.Tenants;
using Tsdb.Server.Clustering;
using Tsdb.Server.Configuration;
using Tsdb.Server.Hosting;

namespace Tsdb.Server.Endpoints.Status;

/// <summary><c>/api/v1/status/ha</c>: the elected replica of each HA cluster of a tenant.</summary>
internal sealed class HaStatusEndpoint(DatabaseHost host, IClusterHost cluster, TimeProvider time) : IEndpoint
{
    /// <inheritdoc/>
    public void Map(IEndpointRouteBuilder routes) => routes
        .MapGet("/api/v1/status/ha", HandleAsync)
        .WithMetadata(RoutePolicy.TenantRead with { Forwarding = RouteForwarding.ToHomePrimary }, ErrorForm.Prometheus)
        .Documented(
            "Status",
            "Returns the elected replicas of HA pairs",
            "For each HA cluster of the tenant: the replica whose remote writes are kept, since when, and when it was last heard.");

    private Task HandleAsync(HttpContext context)
    {
        IngestOptions options = cluster.Options.Ingest;
        DateTimeOffset now = time.GetUtcNow();
        HaClusterStatus[] clusters =
        [
            .. from entry in host.Database.Storage.Stored.Elections.List(context.Tenant().Id, time)
               let electedAt = DateTimeOffset.FromUnixTimeMilliseconds(entry.Election.ElectedAtMs)
               select new HaClusterStatus(entry.Cluster, entry.Election.Current.Replica, electedAt.UtcDateTime, (now - entry.Silence)?.UtcDateTime),
        ];
        var status = new HaStatus(options.ReplicaLabel is not null, options.ReplicaLabel, options.ClusterLabel, clusters);
        return Envelope.WriteAsync(context, status, StatusJson.Default.HaStatus);
    }
}

[Description("The HA deduplication of a tenant.")]
internal sealed record HaStatus(
    bool Enabled, [property: Description("Absent if deduplication is off.")] string? ReplicaLabel, string ClusterLabel, HaClusterStatus[] Clusters);

internal sealed record HaClusterStatus(
    string Cluster,
    [property: Description("The replica whose samples are kept.")] string Elected,
    DateTime ElectedAt,
    [property: Description("Absent if it has sent nothing since the primary started or took over.")] DateTime? LastSeen);
