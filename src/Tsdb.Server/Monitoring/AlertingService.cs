using Tsdb.Model.Placement;
using Tsdb.Monitoring.Configuration;
using Tsdb.Monitoring.Notifying;
using Tsdb.Monitoring.Silences;
using Tsdb.Monitoring.Sources;
using Tsdb.Monitoring.Webhooks;
using Tsdb.Server.Configuration;

namespace Tsdb.Server.Monitoring;

/// <summary>Runs the <c>alerting</c> section, and the Alertmanagers and webhooks of the settings.</summary>
internal sealed class AlertingService(MonitoringServices services, ServerOptions options, ExternalUrl externalUrl, SilenceService silences) : IMonitoringPart
{
    public Notifier Notifier { get; } = new(services, options.Monitoring.Alertmanagers, ReadWebhooks(options.Monitoring, externalUrl, silences));

    public ISilences Silences => silences;

    public IReadOnlyList<string> TenantsWithWebhooks { get; } =
        [.. options.Monitoring.Webhooks.Select(WebhookConfig.Parse).SelectMany(config => TenantsOf(config, options.Monitoring)).Distinct()];

    /// <summary>Returns the label of a tenant's alerts; null for the default tenant.</summary>
    public static string? LabelOf(string tenant) => tenant == TenantId.DefaultName ? null : tenant;

    /// <summary>Lists the Alertmanagers that get alerts, and those that relabeling drops.</summary>
    public AlertmanagerList List() =>
        new([.. Notifier.ActiveUrls.Select(url => new AlertmanagerAddress(url))], [.. Notifier.DroppedUrls.Select(url => new AlertmanagerAddress(url))]);

    /// <inheritdoc/>
    public void Apply(LoadedConfig config) => Notifier.Apply(config.Main.Alerting, config.Main.ExternalLabels);

    /// <inheritdoc/>
    public ValueTask DisposeAsync() => Notifier.DisposeAsync();

    private static string[] TenantsOf(WebhookConfig config, MonitoringOptions options) =>
        config.Tenant is { } named ? [named] : [TenantId.DefaultName, options.Tenant];

    private static IEnumerable<WebhookOptions> ReadWebhooks(MonitoringOptions options, ExternalUrl externalUrl, ISilences silences)
    {
        foreach ((int index, WebhookConfig config) in options.Webhooks.Select(WebhookConfig.Parse).Index())
        {
            string[] tenants = TenantsOf(config, options);
            yield return new WebhookOptions(
                $"webhook-{index + 1}", config, [.. tenants.Select(tenant => LabelOf(tenant) ?? "")], options.WebhookGroupWait, options.WebhookRepeatInterval,
                () => externalUrl.Text)
            {
                GroupInterval = options.WebhookGroupInterval,
                Silences = silences,
            };
        }
    }
}
