using System.Globalization;
using System.Net;
using System.Net.Sockets;
using System.Text.RegularExpressions;
using Tsdb.AspNetCore.Configuration;
using Tsdb.Embedded.Configuration;
using Tsdb.Model.Time;
using Tsdb.Monitoring.Configuration;
using Tsdb.Storage.StateFiles.Formats;

namespace Tsdb.Server.Configuration;

/// <summary>Flags and features of Prometheus 2 and 3. Each is mapped to settings, logged and ignored, or rejected (docs/using/from-prometheus.md).</summary>
internal static partial class PrometheusFlags
{
    private const string AlwaysOn = "this is always on";
    private const string OwnEngine = "the storage engine has its own settings";
    private const string OwnPages = "the server has its own web UI, and no console templates";
    private const string NoBlocks = "the storage engine writes no blocks that a Thanos sidecar could upload";
    private const string NoGo = "the runtime follows the container's limits by itself";
    private const string OwnNotifier = "each Alertmanager has its own queue, which retries";
    private const string NoAgent = "there is no agent mode. Use --storage.tsdb.path with a short retention instead, which also sends remote write";

    /// <summary>The flags, in the order in which they are applied.</summary>
    public static IReadOnlyList<PrometheusFlag> All { get; } =
    [
        Map("config.file", MonitoringSettings.Config),
        Switch(new("config.auto-reload", EnableReload)),
        new("enable-feature", EnableFeatures) { IsRepeatable = true },
        new("config.auto-reload-interval", SetReloadInterval),
        new("log.level", (line, value) => line.LogLevel = value.ToLowerInvariant() switch
        {
            "debug" => LogLevel.Debug,
            "info" => LogLevel.Information,
            "warn" => LogLevel.Warning,
            "error" => LogLevel.Error,
            _ => throw new FormatException("expected debug, info, warn or error"),
        }),
        new("log.format", (line, value) =>
            line.LogsJson = value is "json" or "logfmt" ? value == "json" : throw new FormatException("expected logfmt or json")),

        new("web.config.file", ReadWebConfig),
        new("web.listen-address", (line, value) => line.Add(Settings.Listen, ListenUrl(line, value))) { IsRepeatable = true },
        new("web.external-url", SetExternalUrl),
        Map("web.route-prefix", HttpSettings.PathPrefix, value => value.Length == 0 ? null : "/" + value.Trim('/')),
        Map("web.max-connections", HttpSettings.MaxConnections, Integer),
        new("web.cors.origin", SetOrigin),
        Switch(Map("web.enable-lifecycle", MonitoringSettings.LocalReload)),
        .. Grant(AccessRights.Admin, "web.enable-admin-api").Select(Switch),
        .. Grant(AccessRights.Write, "web.enable-remote-write-receiver", "web.enable-otlp-receiver").Select(Switch),
        .. Ignore("both versions are accepted", "web.remote-write-receiver.accepted-protobuf-messages").Select(flag => flag with { IsRepeatable = true }),
        .. Ignore(OwnPages, "web.console.templates", "web.console.libraries", "web.user-assets", "web.local-assets", "web.page-title"),
        .. Ignore("the server has its own limits for connections", "web.read-timeout", "web.max-notifications-subscribers"),

        Map("storage.tsdb.path", StorageSettings.DataDirectory),
        new("storage.tsdb.retention", (line, value) => line.SetRetention(Duration(value), 0)), // of Prometheus 2
        new("storage.tsdb.retention.time", (line, value) => line.SetRetention(Duration(value), 0)),
        new("storage.tsdb.retention.size", (line, value) => line.SetRetention(default, ByteSize.Parse(value) ?? throw new FormatException(ByteSize.Expected))),
        .. Ignore($"the data directory is locked unless {StorageSettings.AllowUnlockedFolder.Option} is set", "storage.tsdb.no-lockfile").Select(Switch),
        .. Ignore(NoBlocks, "storage.tsdb.min-block-duration", "storage.tsdb.max-block-duration", "storage.tsdb.delay-compact-file.path"),
        .. Ignore(OwnEngine, "storage.tsdb.wal-compression", "storage.tsdb.allow-overlapping-blocks", "storage.tsdb.allow-overlapping-compaction")
            .Select(Switch),
        .. Ignore(
            OwnEngine, "storage.tsdb.wal-compression-type", "storage.tsdb.wal-segment-size", "storage.tsdb.max-block-chunk-segment-size",
            "storage.tsdb.head-chunks-write-queue-size", "storage.tsdb.samples-per-chunk", "storage.tsdb.delayed-compaction.max-percent",
            "storage.tsdb.block-reload-interval", "storage.exemplars.exemplars-limit"),
        .. Ignore("remote write resumes from its saved position", "storage.remote.flush-deadline"),
        .. Ignore(
            "the limits of queries apply to remote read", "storage.remote.read-sample-limit", "storage.remote.read-concurrent-limit",
            "storage.remote.read-max-bytes-in-frame"),
        .. Reject(NoAgent, "agent", "storage.agent.wal-compression", "storage.agent.no-lockfile").Select(Switch),
        .. Reject(
            NoAgent, "storage.agent.path", "storage.agent.wal-segment-size", "storage.agent.wal-compression-type", "storage.agent.wal-truncate-frequency",
            "storage.agent.retention.min-time", "storage.agent.retention.max-time"),

        Map("query.timeout", QuerySettings.Timeout),
        Map("query.lookback-delta", QuerySettings.LookbackDelta, value => Duration(value) == TimeSpan.Zero ? null : value),
        Map("query.max-concurrency", QuerySettings.MaxConcurrency, Integer),
        Map("query.max-samples", QuerySettings.MaxSamples, Integer),
        Map("rules.alert.for-outage-tolerance", MonitoringSettings.OutageTolerance),
        Map("rules.alert.resend-delay", MonitoringSettings.ResendDelay),
        .. Ignore("alerts keep their state across a restart", "rules.alert.for-grace-period"),
        .. Ignore("the rules of a group are evaluated in order", "rules.max-concurrent-evals"),
        .. Ignore(OwnNotifier, "alertmanager.notification-queue-capacity", "alertmanager.notification-batch-size", "alertmanager.timeout"),
        .. Ignore(OwnNotifier, "alertmanager.drain-notification-queue-on-shutdown").Select(Switch),
        .. Ignore("the scraper has its own timing", "scrape.adjust-timestamps").Select(Switch),
        .. Ignore("the scraper has its own timing", "scrape.timestamp-tolerance", "scrape.discovery-reload-interval"),
        .. Ignore("set metric_name_escaping_scheme in the configuration file", "scrape.name-escaping-scheme"),
        .. Ignore(NoGo, "auto-gomaxprocs", "auto-gomemlimit").Select(Switch),
        .. Ignore(NoGo, "auto-gomemlimit.ratio"),
    ];

    /// <summary>The values of <c>--enable-feature</c>. Like Prometheus, the server starts with a warning about any other.</summary>
    public static IReadOnlyList<PrometheusFlag> Features { get; } =
    [
        new("auto-reload-config", EnableReload),
        new("created-timestamp-zero-ingestion", KeepStartTimes),
        Map("native-histograms", MonitoringSettings.NativeHistograms),
        Map("extra-scrape-metrics", MonitoringSettings.ExtraMetrics),
        Map("promql-experimental-functions", QuerySettings.ExperimentalFunctions),
        Map("promql-duration-expr", QuerySettings.DurationExpressions),
        Map("promql-extended-range-selectors", QuerySettings.ExtendedRangeSelectors),
        Map("promql-binop-fill-modifiers", QuerySettings.FillModifiers),
        Map("promql-delayed-name-removal", QuerySettings.DelayedNameRemoval),
        .. Ignore(
            AlwaysOn, "exemplar-storage", "expand-external-labels", "promql-at-modifier", "promql-negative-offset", "no-default-scrape-port", "utf8-names",
            "ooo-native-histograms", "otlp-deltatocumulative"),
        .. Grant(AccessRights.Write, "remote-write-receiver", "otlp-write-receiver"),
        .. Ignore(OwnEngine, "memory-snapshot-on-shutdown", "metadata-wal-records", "delayed-compaction", "use-uncached-io"),
        .. Ignore(NoGo, "auto-gomaxprocs", "auto-gomemlimit"),
        .. Reject(NoAgent, "agent"),
    ];

    /// <summary>Returns a row that ignores an unknown flag of a newer release; null if the name is more likely a mistake.</summary>
    public static PrometheusFlag? Newer(string name)
    {
        bool isInKnownSection = name.Split('.') is [var section, [_, ..], ..] && All.Any(flag => flag.Name.Split('.')[0] == section);
        return isInKnownSection && Resembling(name) is null && SettingNames.Find(name) is null && !UnsafeToIgnore().IsMatch(name)
            ? Ignore("the server does not know this flag", name).Single() with { IsRepeatable = true }
            : null;
    }

    /// <summary>Returns the flag of which a name is a misspelled, shortened or reordered form; null if there is none.</summary>
    public static PrometheusFlag? Resembling(string name) => All
        .Where(flag => SettingNames.IsMistakeFor(name, flag.Name))
        .MinBy(flag => Math.Abs(flag.Name.Length - name.Length));

    /// <summary>Translates a listen address of Go, where the host may be empty or a name, and 0.0.0.0 includes IPv6.</summary>
    public static string ListenUrl(PrometheusCommandLine line, string address)
    {
        int colon = address.LastIndexOf(':');
        string host = colon >= 0 && ushort.TryParse(address[(colon + 1)..], out _) ? address[..colon] : throw new FormatException("expected HOST:PORT");
        host = host is "" or "0.0.0.0" or "[::]" ? "*"
            : host == "localhost" || IPAddress.TryParse(host, out _) ? host
            : Resolve(host);
        return $"{(line.RequiresTls ? "https" : "http")}://{host}{address[colon..]}";
    }

    private static string Resolve(string host)
    {
        try
        {
            IPAddress address = Dns.GetHostAddresses(host).OrderBy(one => one.AddressFamily != AddressFamily.InterNetwork).First();
            return address.AddressFamily == AddressFamily.InterNetwork ? $"{address}" : $"[{address}]";
        }
        catch (Exception error) when (error is SocketException or ArgumentException or InvalidOperationException)
        {
            throw new FormatException("the host name cannot be resolved", error);
        }
    }

    // A translation of null leaves the default.
    private static PrometheusFlag Map(string name, Setting setting, Func<string, string?>? translate = null) => new(name, (line, value) =>
    {
        if ((translate is null ? value : translate(value)) is { } text)
        {
            line.Set(setting, text);
        }
    });

    private static IEnumerable<PrometheusFlag> Ignore(string reason, params string[] names) =>
        names.Select(name => new PrometheusFlag(name, (line, _) => line.Note($"is ignored: {reason}")));

    private static IEnumerable<PrometheusFlag> Reject(string reason, params string[] names) =>
        names.Select(name => new PrometheusFlag(name, (_, _) => throw new FormatException(reason)));

    private static IEnumerable<PrometheusFlag> Grant(AccessRights rights, params string[] names) =>
        names.Select(name => new PrometheusFlag(name, (line, _) => line.Grant(rights)));

    private static PrometheusFlag Switch(PrometheusFlag flag) => flag with { IsSwitch = true };

    private static TimeSpan Duration(string text) =>
        PrometheusDuration.TryParse(text, out TimeSpan duration) ? duration : throw new FormatException("expected a duration such as 30s or 15d");

    // Prometheus accepts 5e7.
    private static string Integer(string text) => decimal.TryParse(text, NumberStyles.Float, CultureInfo.InvariantCulture, out decimal number)
        ? decimal.Truncate(number).ToString(CultureInfo.InvariantCulture)
        : throw new FormatException("expected a number");

    private static void ReadWebConfig(PrometheusCommandLine line, string path)
    {
        line.Web = path.Length > 0 ? PrometheusWebConfig.Read(path) : null;
        foreach (string note in line.Web?.Notes ?? [])
        {
            line.Note(note);
        }

        if (line.Web?.Tls is { } tls)
        {
            line.Set(AccessSettings.TlsCertificate, tls.Certificate);
            line.Set(AccessSettings.TlsKey, tls.Key);
            if (tls.ClientAuthority.Length > 0)
            {
                line.Set(AccessSettings.TlsClientAuthority, tls.ClientAuthority);
            }
        }
    }

    private static void EnableFeatures(PrometheusCommandLine line, string list)
    {
        foreach (string name in list.Split(',', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries))
        {
            PrometheusFlag feature = Features.FirstOrDefault(known => known.Name == name) ?? Ignore("the server does not have this feature", name).Single();
            line.Apply($"--enable-feature={name}", feature, "true");
        }
    }

    private static void KeepStartTimes(PrometheusCommandLine line, string value)
    {
        line.Set(OtlpTranslationSettings.KeepStartTimes, value);
        line.Set(MonitoringSettings.KeepStartTimes, value);
    }

    private static void EnableReload(PrometheusCommandLine line, string value) => line.Set(MonitoringSettings.ReloadInterval, "30s");

    private static void SetReloadInterval(PrometheusCommandLine line, string value)
    {
        TimeSpan interval = Duration(value);
        if (line.Has(MonitoringSettings.ReloadInterval))
        {
            line.Set(MonitoringSettings.ReloadInterval, interval < TimeSpan.FromSeconds(1) ? "1s" : value);
        }
        else
        {
            line.Note("is ignored without --enable-feature=auto-reload-config");
        }
    }

    // The value may be only a path.
    private static void SetExternalUrl(PrometheusCommandLine line, string value)
    {
        if (Uri.TryCreate(value, UriKind.Absolute, out Uri? url) && url.Scheme is "http" or "https")
        {
            line.Set(MonitoringSettings.ExternalUrl, url.GetComponents(UriComponents.SchemeAndServer | UriComponents.Path, UriFormat.UriEscaped));
            line.Set(HttpSettings.PathPrefix, "/" + url.GetComponents(UriComponents.Path, UriFormat.Unescaped).Trim('/'));
        }
        else if (value.Contains(':', StringComparison.Ordinal))
        {
            line.Note("is ignored: it is neither an http or https URL nor a path");
        }
        else if (value.Length > 0)
        {
            line.Set(HttpSettings.PathPrefix, "/" + value.Trim('/'));
        }
    }

    // The setting has one origin or all, so any other expression allows none rather than too many.
    private static void SetOrigin(PrometheusCommandLine line, string value)
    {
        string pattern = value.TrimStart('^').TrimEnd('$');
        string? origin = pattern is ".*" or ".+" ? "*" : OneOrigin().IsMatch(pattern) ? pattern.Replace("\\", "", StringComparison.Ordinal) : null;
        line.Set(HttpSettings.AllowedOrigin, origin ?? "none");
        if (origin is null)
        {
            line.Note($"is not a single origin, so no cross-origin request is allowed. Name one with {HttpSettings.AllowedOrigin.Option}");
        }
    }

    // Ignoring these would put the data elsewhere, or leave the server less protected than was asked.
    [GeneratedRegex(@"^storage\.(?:agent|local)\.|^storage\.(?:tsdb\.)?(?:data|dir)|^web\..*(?:tls|auth|listen)")]
    private static partial Regex UnsafeToIgnore();

    [GeneratedRegex(@"^https?://(?:[A-Za-z0-9:-]|\\?\.)+\z")]
    private static partial Regex OneOrigin();
}
