using Tsdb.AspNetCore.Access;
using Tsdb.AspNetCore.Endpoints;
using Tsdb.AspNetCore.Endpoints.Documentation;
using Tsdb.AspNetCore.Json;
using Tsdb.AspNetCore.Tenants;
using Tsdb.AspNetCore.Transport;
using Tsdb.AspNetCore.Transport.Requests;
using Tsdb.Model.Matching;
using Tsdb.Monitoring.Silences;
using Tsdb.Server.Monitoring;

namespace Tsdb.Server.Endpoints.Monitoring;

/// <summary><c>GET /api/v2/alerts</c>: the firing alerts of a tenant in the whole cluster, with their silences, in Alertmanager's API.</summary>
internal sealed class FiringAlertsEndpoint(NodeFanOut nodes, IServiceProvider services, FiringAlertListing? listing = null) : IEndpoint
{
    private const string Receiver = "receiver";

    /// <inheritdoc/>
    public void Map(IEndpointRouteBuilder routes) => routes.MapGet("/api/v2/alerts", ListAsync)
        .WithMetadata(RoutePolicy.TenantRead, AlertmanagerErrorForm.Instance)
        .Documented(
            "Monitoring", "Lists firing alerts", "As Alertmanager lists them. A Warning header tells if a node's alerts are missing.",
            new(FilterParameter.Name, "A matcher that the alert must meet. Repeat it to require several.") { IsRepeatable = true },
            new("active", "With false, the alerts that are not silenced are omitted."), new("silenced", "With false, the silenced alerts are omitted."),
            new(Receiver, "A regular expression for the name of a webhook that gets the alert."), NodeFanOut.Local);

    private static bool Includes(RequestParameters parameters, string name) => parameters.Find(name) is null || parameters.Flag(name);

    private static LabelMatcher? ReadReceiver(RequestParameters parameters)
    {
        try
        {
            return parameters.Find(Receiver) is { } pattern ? AlertMatchers.Create(Receiver, pattern, isRegex: true, isEqual: true) : null;
        }
        catch (FormatException error)
        {
            throw RequestException.InvalidParameter(Receiver, error.Message);
        }
    }

    private async Task ListAsync(HttpContext context)
    {
        RequestParameters parameters = await RequestParameters.ReadAsync(context);
        (LabelMatcher[] filter, LabelMatcher? receiver) = (FilterParameter.Read(parameters), ReadReceiver(parameters));
        (bool includesActive, bool includesSilenced) = (Includes(parameters, "active"), Includes(parameters, "silenced"));
        await RefreshSilencesAsync(context);
        (FiringAlert[][] others, string[] warnings) = await nodes.CollectAsync(context, MonitoringJson.Default.FiringAlerts);
        Array.ForEach(warnings, warning => StaleData.Mark(context, warning));
        FiringAlert[] alerts =
        [
            .. (listing?.List(context.Tenant(), filter) ?? []).Concat(others.SelectMany(other => other))
                .Where(alert => alert.Status.SilencedBy.Length > 0 ? includesSilenced : includesActive)
                .Where(alert => receiver is null || alert.Receivers.Any(one => receiver.Matches(System.Text.Encoding.UTF8.GetBytes(one.Name))))
                .DistinctBy(alert => alert.Fingerprint).OrderBy(alert => alert.Fingerprint, StringComparer.Ordinal),
        ];
        context.Response.ContentType = "application/json";
        var output = new JsonOutput(context.Response);
        await output.SerializeAsync(alerts, MonitoringJson.Streamed.FiringAlerts, context.RequestAborted);
        await output.EndAsync(context.RequestAborted);
    }

    // The alerts matter most while a part of the cluster is down.
    private async Task RefreshSilencesAsync(HttpContext context)
    {
        if (await services.GetRequiredService<SilenceStore>().TryRefreshAsync() is { } reason)
        {
            StaleData.Mark(context, $"The silences may be outdated: {reason}");
        }
    }
}
