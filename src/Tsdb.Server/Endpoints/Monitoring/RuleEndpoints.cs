using System.Buffers.Text;
using System.Globalization;
using Tsdb.AspNetCore.Access;
using Tsdb.AspNetCore.Access.Guarding;
using Tsdb.AspNetCore.Endpoints;
using Tsdb.AspNetCore.Endpoints.Documentation;
using Tsdb.AspNetCore.Errors;
using Tsdb.AspNetCore.Json;
using Tsdb.AspNetCore.Tenants;
using Tsdb.AspNetCore.Transport;
using Tsdb.AspNetCore.Transport.Requests;
using Tsdb.Server.Monitoring;
using Tsdb.Storage.State;

namespace Tsdb.Server.Endpoints.Monitoring;

/// <summary><c>/api/v1/rules</c> and <c>/api/v1/alerts</c>: the state of a tenant's rules in the whole cluster.</summary>
internal sealed class RuleEndpoints(NodeFanOut nodes, IAccessPolicy access, RuleService? rules = null, MonitoringHost? monitoring = null) : IEndpoint
{
    private const string Limit = "group_limit";
    private const string Token = "group_next_token";

    /// <inheritdoc/>
    public void Map(IEndpointRouteBuilder routes)
    {
        Map("/api/v1/rules", ListRulesAsync, "Lists rules", "The groups of the rule files and of the ruler API. A group without a selected rule is omitted.",
            new("type", "alert or record. Default: both."), Filter("rule_name[]", "rule"), Filter("rule_group[]", "group"),
            Filter("file[]", "file or namespace"),
            new("match[]", "A selector of the labels that a rule sets. Repeat it to select the union.") { IsRepeatable = true },
            new("exclude_alerts", "With true, the alerts of each rule are omitted."), new(Limit, "The maximum number of groups per page."),
            new(Token, "The groupNextToken of the previous page."), NodeFanOut.Local);
        Map("/api/v1/alerts", ListAlertsAsync, "Lists alerts", "The pending and firing alerts of all rules.", NodeFanOut.Local);

        static DocumentedParameter Filter(string name, string what) => new(name, $"The name of a {what}. Repeat it to select several.") { IsRepeatable = true };

        void Map(string path, RequestDelegate handler, string summary, string description, params DocumentedParameter[] parameters) => routes
            .MapMethods(path, ReadMethods.GetAndPost, handler)
            .WithMetadata(RoutePolicy.TenantRead, ErrorForm.Prometheus)
            .Documented("Monitoring", summary, description, parameters);
    }

    // A token is the sort key of a page's first group, so it stays valid when groups change.
    private static string KeyOf(ListedGroup group) => $"{group.File}\0{group.Name}";

    private static string TokenOf(ListedGroup group) => Base64Url.EncodeToString(System.Text.Encoding.UTF8.GetBytes(KeyOf(group)));

    private static string ReadFirstKey(RequestParameters parameters) => parameters.Find(Token) is not { } token ? ""
        : Base64Url.IsValid(token) && System.Text.Encoding.UTF8.GetString(Base64Url.DecodeFromChars(token)) is var key && key.Contains('\0') ? key
        : throw RequestException.InvalidParameter(Token, "it is not the groupNextToken of a page");

    private static RuleListing ReadFilter(RequestParameters parameters) => new(
        parameters.Find("type")?.ToUpperInvariant() switch
        {
            null => null,
            "ALERT" => true,
            "RECORD" => false,
            _ => throw RequestException.InvalidParameter("type", "it must be alert or record"),
        },
        parameters.All("rule_name[]"), parameters.All("rule_group[]"), parameters.All("file[]"), SelectorParameter.Read(parameters),
        parameters.Flag("exclude_alerts"));

    private static int ReadLimit(RequestParameters parameters) => parameters.Find(Limit) switch
    {
        null => parameters.Find(Token) is null ? int.MaxValue : throw RequestException.InvalidParameter(Limit, $"it is required with {Token}"),
        var text => int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out int limit) && limit > 0
            ? limit
            : throw RequestException.InvalidParameter(Limit, "it must be a positive integer"),
    };

    private async Task ListRulesAsync(HttpContext context)
    {
        RequestParameters parameters = await RequestParameters.ReadAsync(context);
        (RuleListing filter, int limit, string firstKey) = (ReadFilter(parameters), ReadLimit(parameters), ReadFirstKey(parameters));
        (RuleList[] others, string[] warnings) = await nodes.CollectAsync(context, MonitoringJson.Default.Rules, (Limit, null), (Token, null));
        ListedGroup[] groups =
        [
            .. (rules is null ? [] : OwnGroups(context.Tenant(), filter)).Concat(others.SelectMany(other => other.Groups))
                .DistinctBy(KeyOf) // two nodes may claim one during a handover
                .Where(group => string.CompareOrdinal(KeyOf(group), firstKey) >= 0).OrderBy(KeyOf, StringComparer.Ordinal),
        ];
        RuleList page = groups.Length > limit ? new(groups[..limit], TokenOf(groups[limit])) : new(groups, null);
        StaleData.MarkLoss(context, context.Tenant().Database, StateKind.RuleGroup);
        string[] reload = monitoring?.WarningsOf(context.Tenant().Name, access.RightsOf(context)) ?? [];
        await Envelope.StreamAsync(context, page, MonitoringJson.Streamed.Rules, [.. warnings, .. reload]);
    }

    private async Task ListAlertsAsync(HttpContext context)
    {
        await RequestParameters.ReadAsync(context);
        (AlertList[] others, string[] warnings) = await nodes.CollectAsync(context, MonitoringJson.Default.Alerts);
        var alerts = new AlertList((rules is null ? [] : OwnAlerts(context.Tenant())).Concat(others.SelectMany(other => other.Alerts)));
        StaleData.MarkLoss(context, context.Tenant().Database, StateKind.RuleGroup);
        await Envelope.StreamAsync(context, alerts, MonitoringJson.Streamed.Alerts, warnings);
    }

    // Separate methods, because JIT-compiling them loads Tsdb.Rules.
    private IEnumerable<ListedGroup> OwnGroups(Tenant tenant, RuleListing filter) => filter.Select(rules!.Snapshot(tenant));

    private IEnumerable<ListedAlert> OwnAlerts(Tenant tenant) => RuleListing.AlertsOf(rules!.Snapshot(tenant));
}
