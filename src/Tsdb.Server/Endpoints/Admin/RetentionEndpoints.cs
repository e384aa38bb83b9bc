using System.ComponentModel;
using System.Text.Json.Serialization;
using Tsdb.AspNetCore.Access;
using Tsdb.AspNetCore.Endpoints;
using Tsdb.AspNetCore.Endpoints.Admin;
using Tsdb.AspNetCore.Endpoints.Documentation;
using Tsdb.AspNetCore.Errors;
using Tsdb.AspNetCore.Json;
using Tsdb.Embedded;
using Tsdb.Server.Hosting;
using Tsdb.Storage;
using Tsdb.Storage.Retention;
using Tsdb.Storage.State;

namespace Tsdb.Server.Endpoints.Admin;

/// <summary>Shows and ends this node's grace period of a shortened retention.</summary>
internal sealed class RetentionEndpoints(DatabaseHost host) : IEndpoint
{
    private StateLog State => host.Database.Storage.Stored.State;

    private bool AwaitsConfirmation => PolicyRevisions.LastSeen(State) is [];

    /// <inheritdoc/>
    public void Map(IEndpointRouteBuilder routes)
    {
        routes.MapGet("/api/v1/status/retention", StatusAsync)
            .WithMetadata(RoutePolicy.ServerStatus, ErrorForm.Prometheus)
            .Documented("Status", "Returns what a shortened retention hides on this node", "Restoring the setting before the deadline restores the data.");
        routes.MapCommand("/api/v1/admin/retention/apply", ApplyAsync).Documented(
            "Administration", "Ends the grace period of a shortened retention",
            "On a primary, deletes the hidden data of its shard group, and confirms restored retention policies. This cannot be undone.");
    }

    // The policies are confirmed last, so that they get a grace period of their own.
    private async Task ApplyAsync(HttpContext context)
    {
        await host.Database.ApplyRetentionAsync(context.RequestAborted);
        if (AwaitsConfirmation)
        {
            PolicyRevisions.Record(State, seen: null);
            await State.SaveAsync(StateKind.PolicyRevision, context.RequestAborted);
        }
    }

    private async Task StatusAsync(HttpContext context)
    {
        RetentionGraceStatus status = await Task.Run(host.Database.ReadRetentionGrace, context.RequestAborted);
        Rfc3339Time? deadline = status.Deadline is { } end ? new Rfc3339Time(end) : null;
        var response = new RetentionStatusResponse(status.Samples, status.Bytes, deadline, [.. status.Settings], AwaitsConfirmation);
        await Envelope.WriteAsync(context, response, AdminJson.Default.RetentionStatus);
    }
}

[Description("The data that a shortened retention hides on a node during its grace period.")]
internal sealed record RetentionStatusResponse(
    [property: Description("The approximate number of samples and rollup values.")] long Samples,
    [property: Description("Their approximate size in blocks, including tiered ones.")] long Bytes,
    [property: Description("When the first of them may be deleted; null if there are none.")]
    [property: JsonIgnore(Condition = JsonIgnoreCondition.Never)]
    Rfc3339Time? Deadline,
    [property: Description("The settings that are in a grace period.")] string[] Settings,
    [property: Description("True if restored retention policies expire nothing in this shard group until they are confirmed.")] bool UnconfirmedPolicies);
