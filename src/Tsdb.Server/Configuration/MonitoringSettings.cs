using Tsdb.Embedded.Configuration;
using Tsdb.Monitoring.Webhooks;

namespace Tsdb.Server.Configuration;

/// <summary>The <see cref="Settings"/> of scraping, rules and alerts.</summary>
internal static class MonitoringSettings
{
    public static Setting<string?> Config { get; } = Optional(
        "Prometheus:Config", "FILE", "a file path, or none",
        "Prometheus configuration to run: scraping, rules, alerting and remote write. Paths in it are relative to its directory.");

    public static Setting<string> Tenant { get; } = SettingTypes.Text(
        "Prometheus:Tenant", "NAME", "a tenant name", "default", "Tenant of the file's scrapes and rules. Its limits apply.");

    public static Setting<TimeSpan?> ReloadInterval { get; } = new(
        "Prometheus:ReloadInterval", "DURATION", "at least 100ms, or off", "off",
        "How often the files are checked for changes. `SIGHUP` and `POST /-/reload` always reload them.")
    {
        Default = null,
        Parse = (string text, out TimeSpan? value) =>
        {
            value = text is "off" or "0" ? null : Quantity.ReadDuration(text);
            return value is null || (value >= TimeSpan.FromMilliseconds(100) && value <= TimeSpan.FromDays(30));
        },
    };

    public static Setting<bool> ExpandEnv { get; } = SettingTypes.Flag(
        "Prometheus:ExpandEnv", false, "Replace `%{NAME}` in the file's values with an environment variable. An unset variable is an error.");

    public static Setting<string?> Ignore { get; } = Optional(
        "Prometheus:Ignore", "KEY", "a key such as consul_sd_configs, or none", "Unsupported key to ignore with a warning, instead of failing to start.", true);

    public static Setting<bool> ApplyRetention { get; } = SettingTypes.Flag(
        "Prometheus:ApplyRetention", false, "Delete data by `storage.tsdb.retention` in the file, also after a reload. On with the flags of Prometheus.");

    public static Setting<bool> LocalReload { get; } = SettingTypes.Flag(
        "Prometheus:LocalReload", false, "Allow `POST /-/reload` from this machine without a token, as a sidecar sends it.");

    public static Setting<bool> AlsoListen { get; } = SettingTypes.Flag(
        "Prometheus:AlsoListen", false, "With the flags of Prometheus, add port 9090 if a variable or file sets `Listen` to port 9201. On in the image.");

    public static Setting<bool> OpenAccess { get; } = SettingTypes.Flag(
        "Prometheus:OpenAccess", false,
        "Allow anonymous reads with the flags of Prometheus, and writes if one enables a receiver. Any other access setting turns this off.");

    public static Setting<string?> RemoteWriteDatabase { get; } = Optional(
        "RemoteWrite:Database", "NAME", "a database name, * for all, or none",
        "Database whose tables `remote_write` sends, besides all metrics and the database `tsdb`.", isRepeatable: true);

    public static Setting<bool> NativeHistograms { get; } = SettingTypes.Flag(
        "Scrape:NativeHistograms", false, "Default of `scrape_native_histograms` in the file.");

    public static Setting<bool> ExtraMetrics { get; } = SettingTypes.Flag("Scrape:ExtraMetrics", false, "Default of `extra_scrape_metrics` in the file.");

    public static Setting<bool> KeepStartTimes { get; } = SettingTypes.Flag(
        "Scrape:KeepStartTimes", false, "Write a 0 at the start time of scraped counters, histograms and summaries. It replaces `_created` series.");

    public static Setting<long> MaxBodyBytes { get; } = SettingTypes.Size(
        "Scrape:MaxBodyBytes", 256L << 20, 1L << 10, 1L << 30, "Maximum response of a target, decompressed.");

    public static Setting<bool> Partial { get; } = SettingTypes.Flag(
        "Scrape:Partial", false, "Keep the valid lines of a scrape that has invalid ones. `up` is then 1, and the target shows the error.");

    public static Setting<TimeSpan> CatchUp { get; } = SettingTypes.Duration(
        "Rules:CatchUp", TimeSpan.FromHours(6), TimeSpan.Zero, TimeSpan.FromDays(30),
        "How far back missed evaluations of recording rules are backfilled. 0 disables this.");

    public static Setting<TimeSpan> CatchUpDelay { get; } = SettingTypes.Duration(
        "Rules:CatchUpDelay", TimeSpan.FromMinutes(2), TimeSpan.Zero, TimeSpan.FromDays(1),
        "How long backfilling waits, so that agents can send their backlog first.");

    public static Setting<TimeSpan> OutageTolerance { get; } = SettingTypes.Duration(
        "Rules:OutageTolerance", TimeSpan.FromHours(1), TimeSpan.Zero, TimeSpan.FromDays(30), "Maximum age of the alert state that is restored.");

    public static Setting<TimeSpan> ResendDelay { get; } = SettingTypes.Duration(
        "Rules:ResendDelay", TimeSpan.FromMinutes(1), TimeSpan.Zero, TimeSpan.FromDays(1), "Minimum time before a firing alert is sent again.");

    public static Setting<bool> RulesApi { get; } = SettingTypes.Flag(
        "Rules:Api", false, "Serve the ruler API, through which Grafana and mimirtool edit the rules of each tenant.");

    public static Setting<Uri?> AlertmanagerUrl { get; } = Url(
        "Alertmanager:Url", "http://alertmanager:9093, or none", "none", "Alertmanager in addition to those of the configuration file.", isRepeatable: true);

    public static Setting<string?> WebhookUrl { get; } = new(
        "Webhook:Url", "URL", "[format=NAME,][template=FILE,][tenant=NAME,][match=MATCHER,]URL, or none", "none",
        "Webhook that is notified of alerts, such as `https://ntfy.sh/TOPIC`. The format is `json`, `ntfy` or `slack`, by default according to the host.")
    {
        Default = null,
        IsRepeatable = true,
        IsSecret = true,
        Parse = (string text, out string? value) =>
        {
            value = text == "none" ? null : text;
            return value is null || WebhookConfig.Parse(value) is not null;
        },
    };

    public static Setting<TimeSpan> WebhookGroupWait { get; } = SettingTypes.Duration(
        "Webhook:GroupWait", TimeSpan.FromSeconds(1), TimeSpan.Zero, TimeSpan.FromHours(1), "How long alerts gather before each message to a webhook.");

    public static Setting<TimeSpan?> WebhookGroupInterval { get; } = new(
        "Webhook:GroupInterval", "DURATION", "0s to 1d, or auto", "auto",
        "Time between the messages of a group. `auto` is 5m, or 0s if `Webhook:GroupWait` is set.")
    {
        Default = null,
        Parse = (string text, out TimeSpan? value) =>
        {
            value = text == "auto" ? null : Quantity.ReadDuration(text);
            return value is null || (value >= TimeSpan.Zero && value <= TimeSpan.FromDays(1));
        },
    };

    public static Setting<TimeSpan> WebhookRepeatInterval { get; } = SettingTypes.Duration(
        "Webhook:RepeatInterval", TimeSpan.FromHours(4), TimeSpan.FromSeconds(1), TimeSpan.FromDays(365),
        "How often a webhook is reminded of a firing alert. `Rules:ResendDelay` and the rule's interval are lower bounds.");

    public static Setting<Uri?> ExternalUrl { get; } = Url(
        "Http:ExternalUrl", "https://metrics.example.org, or auto", "auto",
        "Base of the links in alerts. `auto` uses the machine name and the first port.", isRepeatable: false);

    /// <summary>All of them, in <c>--help</c> order.</summary>
    public static IReadOnlyList<Setting> All { get; } =
    [
        Config, Tenant, ReloadInterval, ExpandEnv, Ignore, ApplyRetention, LocalReload, AlsoListen, OpenAccess, RemoteWriteDatabase, NativeHistograms,
        ExtraMetrics, KeepStartTimes, MaxBodyBytes, Partial, CatchUp, CatchUpDelay, OutageTolerance, ResendDelay, RulesApi, AlertmanagerUrl, WebhookUrl,
        WebhookGroupWait, WebhookGroupInterval, WebhookRepeatInterval, ExternalUrl,
    ];

    private static Setting<string?> Optional(string key, string valueName, string range, string description, bool isRepeatable = false) =>
        new(key, valueName, range, "none", description)
        {
            Default = null,
            IsRepeatable = isRepeatable,
            Parse = (string text, out string? value) =>
            {
                value = text == "none" ? null : text;
                return text.Length > 0;
            },
        };

    // Without credentials, because the settings are shown to readers.
    private static Setting<Uri?> Url(string key, string example, string unset, string description, bool isRepeatable) =>
        new(key, "URL", $"a URL without credentials or a query, such as {example}", unset, description)
        {
            Default = null,
            IsRepeatable = isRepeatable,
            Parse = (string text, out Uri? value) =>
            {
                value = null;
                return text == unset || (Uri.TryCreate(text, UriKind.Absolute, out value) && value is { Scheme: "http" or "https", UserInfo: "", Query: "" });
            },
        };
}
