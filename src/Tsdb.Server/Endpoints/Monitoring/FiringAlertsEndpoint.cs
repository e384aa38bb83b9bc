using System.Text.Json.Serialization.Metadata;
using Tsdb.AspNetCore.Access;
using Tsdb.AspNetCore.Endpoints;
using Tsdb.AspNetCore.Endpoints.Documentation;
using Tsdb.AspNetCore.Json;
using Tsdb.AspNetCore.Tenants;
using Tsdb.AspNetCore.Transport;
using Tsdb.AspNetCore.Transport.Requests;
using Tsdb.Model.Matching;
using Tsdb.Server.Monitoring;

namespace Tsdb.Server.Endpoints.Monitoring;

/// <summary><c>/api/v2/alerts</c> and its groups: the firing alerts of a tenant in the whole cluster, with their silences, in Alertmanager's API.</summary>
internal sealed class FiringAlertsEndpoint(NodeFanOut nodes, IServiceProvider services, FiringAlertListing? listing = null) : IEndpoint
{
    /// <inheritdoc/>
    public void Map(IEndpointRouteBuilder routes)
    {
        Map("/api/v2/alerts", ListAsync, "Lists firing alerts", "As Alertmanager lists them.");
        Map("/api/v2/alerts/groups", ListGroupsAsync, "Lists groups of firing alerts",
            $"The groups of each webhook. Alerts that no webhook gets have the receiver {AlertReceiver.NoneName}.");

        void Map(string path, RequestDelegate handler, string summary, string description) => routes.MapGet(path, handler)
            .WithMetadata(RoutePolicy.TenantRead, AlertmanagerErrorForm.Instance)
            .Documented(
                "Monitoring", summary, $"{description} A Warning header tells if a node's alerts are missing.",
                new(AlertmanagerParameters.Filter, "A matcher that the alert must meet. Repeat it to require several.") { IsRepeatable = true },
                new("active", "With false, the alerts that are not silenced are omitted."), new("silenced", "With false, the silenced alerts are omitted."),
                new(AlertmanagerParameters.Receiver, "A regular expression for the name of a webhook that gets the alert."), NodeFanOut.Local);
    }

    private static async Task RespondAsync<T>(HttpContext context, T[] list, JsonTypeInfo<T[]> type)
    {
        context.Response.ContentType = "application/json";
        var output = new JsonOutput(context.Response);
        await output.SerializeAsync(list, type, context.RequestAborted);
        await output.EndAsync(context.RequestAborted);
    }

    private async Task ListAsync(HttpContext context)
    {
        var selection = new Selection(await RequestParameters.ReadAsync(context));
        IEnumerable<FiringAlert> others = await CollectAsync(context, MonitoringJson.Default.FiringAlerts);
        IEnumerable<FiringAlert> alerts = (listing?.List(context.Tenant(), selection.Filter) ?? []).Concat(others)
            .Where(alert => selection.IncludesAny(alert.Receivers));
        await RespondAsync(context, selection.Apply(alerts), MonitoringJson.Streamed.FiringAlerts);
    }

    // Rules of one name can run on several nodes, whose groups are then merged.
    private async Task ListGroupsAsync(HttpContext context)
    {
        var selection = new Selection(await RequestParameters.ReadAsync(context));
        IEnumerable<AlertGroup> others = await CollectAsync(context, MonitoringJson.Default.AlertGroups);
        AlertGroup[] groups =
        [
            .. (listing?.ListGroups(context.Tenant(), selection.Filter) ?? []).Concat(others)
                .Where(group => selection.IncludesAny(group.Receiver))
                .GroupBy(KeyOf).OrderBy(parts => parts.Key, StringComparer.Ordinal)
                .Select(parts => parts.First() with { Alerts = selection.Apply(parts.SelectMany(part => part.Alerts)) })
                .Where(group => group.Alerts.Length > 0),
        ];
        await RespondAsync(context, groups, MonitoringJson.Streamed.AlertGroups);

        static string KeyOf(AlertGroup group) =>
            string.Concat(group.Labels.OrderBy(label => label.Key, StringComparer.Ordinal).Select(label => $"{label.Key}\0{label.Value}\0"))
            + group.Receiver.Name;
    }

    // The alerts matter most while a part of the cluster is down, so what is missing is only a warning.
    private async Task<IEnumerable<T>> CollectAsync<T>(HttpContext context, JsonTypeInfo<T[]> type)
    {
        if (await services.GetRequiredService<SilenceStore>().TryRefreshAsync() is { } reason)
        {
            StaleData.Mark(context, $"The silences may be outdated: {reason}");
        }

        (T[][] others, string[] warnings) = await nodes.CollectAsync(context, type);
        Array.ForEach(warnings, warning => StaleData.Mark(context, warning));
        return others.SelectMany(other => other);
    }

    private sealed class Selection(RequestParameters parameters)
    {
        private readonly LabelMatcher? _receiver = AlertmanagerParameters.ReadReceiver(parameters);
        private readonly bool _includesActive = AlertmanagerParameters.Includes(parameters, "active");
        private readonly bool _includesSilenced = AlertmanagerParameters.Includes(parameters, "silenced");

        public LabelMatcher[] Filter { get; } = AlertmanagerParameters.ReadFilter(parameters);

        public bool IncludesAny(params AlertReceiver[] receivers) =>
            _receiver is null || Array.Exists(receivers, one => _receiver.Matches(System.Text.Encoding.UTF8.GetBytes(one.Name)));

        public FiringAlert[] Apply(IEnumerable<FiringAlert> alerts) =>
        [
            .. alerts.Where(alert => alert.Status.SilencedBy.Length > 0 ? _includesSilenced : _includesActive)
                .DistinctBy(alert => alert.Fingerprint).OrderBy(alert => alert.Fingerprint, StringComparer.Ordinal),
        ];
    }
}
