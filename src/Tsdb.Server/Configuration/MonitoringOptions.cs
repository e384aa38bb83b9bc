namespace Tsdb.Server.Configuration;

/// <summary>The settings of scraping, rules and alerts; <see cref="MonitoringSettings"/> describes them.</summary>
internal sealed record MonitoringOptions(
    string? ConfigPath, string Tenant, TimeSpan? ReloadInterval, bool ExpandsEnvironment, IReadOnlyList<string> Ignored, long MaxBodyBytes, bool KeepsPartial,
    TimeSpan CatchUp, TimeSpan CatchUpDelay, TimeSpan OutageTolerance, TimeSpan ResendDelay, bool HasRulesApi, IReadOnlyList<Uri> Alertmanagers,
    Uri? ExternalUrl)
{
    public bool AppliesRetention { get; init; }

    public bool AllowsLocalReload { get; init; }

    public bool ScrapesNativeHistograms { get; init; }

    public bool HasExtraMetrics { get; init; }

    public bool KeepsStartTimes { get; init; }

    public IReadOnlyList<string> SentDatabases { get; init; } = [];

    /// <summary>The values of <c>Webhook:Url</c>, which are valid and secret.</summary>
    public IReadOnlyList<string> Webhooks { get; init; } = [];

    public TimeSpan WebhookGroupWait { get; init; }

    public TimeSpan WebhookGroupInterval { get; init; }

    public TimeSpan WebhookRepeatInterval { get; init; }

    /// <summary>False if the server neither scrapes nor evaluates rules, and so loads none of that code.</summary>
    public bool IsEnabled => ConfigPath is not null || HasRulesApi;

    /// <summary>Reads the settings.</summary>
    public static MonitoringOptions Read(SettingReader reader) => new(
        reader.Get(MonitoringSettings.Config), reader.Get(MonitoringSettings.Tenant), reader.Get(MonitoringSettings.ReloadInterval),
        reader.Get(MonitoringSettings.ExpandEnv), [.. reader.GetAll(MonitoringSettings.Ignore).OfType<string>()], reader.Get(MonitoringSettings.MaxBodyBytes),
        reader.Get(MonitoringSettings.Partial), reader.Get(MonitoringSettings.CatchUp), reader.Get(MonitoringSettings.CatchUpDelay),
        reader.Get(MonitoringSettings.OutageTolerance), reader.Get(MonitoringSettings.ResendDelay), reader.Get(MonitoringSettings.RulesApi),
        [.. reader.GetAll(MonitoringSettings.AlertmanagerUrl).OfType<Uri>()], reader.Get(MonitoringSettings.ExternalUrl))
    {
        AppliesRetention = reader.Get(MonitoringSettings.ApplyRetention),
        AllowsLocalReload = reader.Get(MonitoringSettings.LocalReload),
        ScrapesNativeHistograms = reader.Get(MonitoringSettings.NativeHistograms),
        HasExtraMetrics = reader.Get(MonitoringSettings.ExtraMetrics),
        KeepsStartTimes = reader.Get(MonitoringSettings.KeepStartTimes),
        SentDatabases = [.. reader.GetAll(MonitoringSettings.RemoteWriteDatabase).OfType<string>()],
        Webhooks = [.. reader.GetAll(MonitoringSettings.WebhookUrl).OfType<string>()],
        WebhookGroupWait = reader.Get(MonitoringSettings.WebhookGroupWait),
        WebhookGroupInterval = reader.Get(MonitoringSettings.WebhookGroupInterval)
            ?? (reader.IsSet(MonitoringSettings.WebhookGroupWait) ? TimeSpan.Zero : TimeSpan.FromMinutes(5)),
        WebhookRepeatInterval = reader.Get(MonitoringSettings.WebhookRepeatInterval),
    };
}
