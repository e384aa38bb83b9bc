using Tsdb.AspNetCore.Configuration;
using Tsdb.Embedded;
using Tsdb.Embedded.Configuration;
using Tsdb.Embedded.Forwarding;
using Tsdb.Model.Errors;
using Tsdb.Model.Placement;
using Tsdb.Storage.Files;
using Tsdb.Storage.Head.Shards;
using Tsdb.Storage.StateFiles;
using Tsdb.Storage.StateFiles.Formats;

namespace Tsdb.Server.Configuration;

/// <summary>The validated settings of a server. <see cref="Settings"/> gives the unit, default and range of each.</summary>
internal sealed record ServerOptions : EndpointOptions
{
    /// <summary>The listen addresses; at least one.</summary>
    public required IReadOnlyList<ListenAddress> Listen { get; init; }

    /// <summary>Whether anonymous requests have all permissions.</summary>
    public required bool AllowAnonymous { get; init; }

    /// <summary>Whether non-loopback addresses are allowed, because a token exists or a setting configures access.</summary>
    public required bool AllowsNonLoopback { get; init; }

    /// <summary>The permissions of anonymous requests; null if not configured.</summary>
    public AccessRights? Anonymous { get; init; }

    /// <summary>The access tokens that are configured instead of stored. If there are any, one is a permanent admin token.</summary>
    public IReadOnlyList<AccessToken> StaticTokens { get; init; } = [];

    /// <summary>The identity provider; null for none.</summary>
    public ProviderOptions? Provider { get; init; }

    /// <summary>The TLS files of HTTPS listeners.</summary>
    public TlsFiles Tls { get; init; }

    /// <summary>The web configuration of Prometheus as it was at startup; null for none.</summary>
    public PrometheusWebConfig? Web { get; init; }

    /// <summary>The permissions of the users of <see cref="Web"/>.</summary>
    public AccessRights UserRights { get; init; }

    public required ClusterOptions Cluster { get; init; }

    /// <summary>Whether the settings that came with the data may take precedence over the server's own.</summary>
    public required bool InheritsSettings { get; init; }

    /// <summary>The listener for line protocol over UDP; null if it is off.</summary>
    public UdpOptions? Udp { get; init; }

    /// <summary>The MQTT subscriber; null if it is off.</summary>
    public MqttOptions? Mqtt { get; init; }

    public ForwardOptions Forward { get; init; } = new();

    public required OtlpReceiverOptions Otlp { get; init; }

    /// <summary>The status of a write beyond the rate limit of its tenant.</summary>
    public int RateLimitStatus { get; init; }

    public required PushOptions Push { get; init; }

    public required IngestOptions Ingest { get; init; }

    /// <summary>The settings of scraping, rules and alerts.</summary>
    public required MonitoringOptions Monitoring { get; init; }

    /// <summary>The export of the server's own telemetry.</summary>
    public required TelemetryOptions Telemetry { get; init; }

    /// <summary>The effective value of every setting as text, including defaults, in <c>--help</c> order.</summary>
    public required IReadOnlyList<(Setting Setting, IReadOnlyList<string> Values)> InEffect { get; init; }

    /// <summary>The configuration sources, lowest precedence first.</summary>
    public required IReadOnlyList<SettingLayer> Layers { get; init; }

    /// <summary>Those of <see cref="Layers"/> that come from the Prometheus configuration, which a reload replaces.</summary>
    public IReadOnlyList<SettingLayer> FileLayers { get; init; } = [];

    /// <summary>The lowest level that is logged; null to leave it to the section Logging.</summary>
    public LogLevel? LogLevel { get; init; }

    /// <summary>True to log one JSON object per line.</summary>
    public bool LogsJson { get; init; }

    /// <summary>Warnings about the command line, which are logged at startup.</summary>
    public IReadOnlyList<string> Notes { get; init; } = [];

    /// <inheritdoc/>
    public override bool HasRulesApi => Monitoring.HasRulesApi;

    /// <inheritdoc/>
    public override Uri? ExternalUrl => Monitoring.ExternalUrl;

    /// <summary>Reads and validates all settings.</summary>
    /// <exception cref="SettingException">A setting is invalid, unknown, or conflicts with another.</exception>
    public static ServerOptions Read(IReadOnlyList<SettingLayer> layers)
    {
        var reader = new SettingReader(layers);
        IReadOnlyList<ListenAddress> listen = reader.GetAll(Settings.Listen);
        AccessToken[] staticTokens = AccessSettings.ReadStaticTokens(reader);
        bool allowsNonLoopback = reader.Get(Settings.AllowAnonymous) || reader.Get(AccessSettings.Anonymous) is not null
            || reader.Get(ProviderSettings.Authority) is not null
            || staticTokens.Length > 0 || HasTokens(reader.Get(StorageSettings.DataDirectory));
        if (!allowsNonLoopback && listen.FirstOrDefault(address => !address.IsLoopback) is { } open)
        {
            throw new SettingException(
                $"{Settings.Listen.Key} is {open.Text}, which is not a loopback address, and no authentication is configured: any remote client could " +
                $"read and write. Create a token first (tsdb token create), set anonymous permissions ({AccessSettings.Anonymous.Option} none), " +
                $"or allow all access with {Settings.AllowAnonymous.Option} (in the environment, {Settings.AllowAnonymous.Variable}=true).");
        }

        TimeSeriesDatabaseOptions database = ReadDatabase(reader);
        return new ServerOptions
        {
            DataDirectory = reader.Get(StorageSettings.DataDirectory),
            Listen = listen,
            AllowAnonymous = reader.Get(Settings.AllowAnonymous),
            AllowsNonLoopback = allowsNonLoopback,
            Anonymous = reader.Get(AccessSettings.Anonymous),
            StaticTokens = staticTokens,
            Provider = ProviderOptions.Read(reader),
            Tls = new TlsFiles(reader.Get(AccessSettings.TlsCertificate), reader.Get(AccessSettings.TlsKey), reader.Get(AccessSettings.TlsClientAuthority)),
            Cluster = ClusterOptions.Read(reader),
            InheritsSettings = reader.Get(Settings.InheritSettings),
            Http = HttpOptions.Read(reader),
            Write = WriteOptions.Read(reader, database),
            Udp = UdpOptions.Read(reader, allowsNonLoopback),
            Mqtt = MqttOptions.Read(reader),
            Forward = database.Forward.FindError() is { } error ? throw new SettingException(error) : database.Forward,
            Otlp = OtlpReceiverOptions.Read(reader, database.Otlp, allowsNonLoopback),
            Query = QueryOptions.Read(reader, database),
            RateLimitStatus = reader.Get(TenantSettings.RateLimitStatus),
            Push = PushOptions.Read(reader),
            Ingest = IngestOptions.Read(reader),
            Monitoring = MonitoringOptions.Read(reader),
            Stream = StreamOptions.Read(reader),
            DashboardsDirectory = DashboardSettings.ReadDirectory(reader),
            Telemetry = TelemetryOptions.Read(reader),
            Storage = database.Storage,
            InEffect = [.. Settings.All.Select(setting => (setting, reader.TextsOf(setting)))],
            Layers = layers,
        };
    }

    // A server has its process to itself, so some of its defaults differ from the library's.
    private static TimeSeriesDatabaseOptions ReadDatabase(SettingReader reader)
    {
        var database = new TimeSeriesDatabaseOptions
        {
            LineProtocol = new() { SeriesCacheBytes = MemoryBudget.Server.SeriesCacheBytes },
            Query = new()
            {
                Memory = new(QuerySettings.MaxTotalBytes.Default),
                CacheBytes = QuerySettings.CacheBytes.Default,
                MaxPointsPerSeries = (int)QuerySettings.MaxPointsPerSeries.Default + 1, // the setting counts intervals, and Grafana requests that many
            },
            Storage = new()
            {
                Budget = MemtableBudget.Server,
                NewSeriesHeapLimit = MemorySettings.NewSeriesHeapLimit.Default,
                CollectGarbage = true,
                ScrubBytesPerSecond = StorageSettings.ScrubRate.Default,
                RetentionBytes = reader.Get(StorageSettings.RetentionBytes),
                Tier = TierSettings.Read(reader),
            },
        };
        DatabaseBindings.Read(reader).ForEach(binding => binding.Apply(database));
        return database;
    }

    private static bool HasTokens(string directory)
    {
        try
        {
            new StateFileVerifier(PhysicalFileSystem.Instance, directory).Require(file => file == StateFileTable.Tokens);
            string path = StateFileTable.Tokens.PathIn(directory);
            return File.Exists(path) && TokenFile.Decode(File.ReadAllBytes(path), path).Tokens.Count > 0;
        }
        catch (Exception error) when (error is TsdbException or IOException or UnauthorizedAccessException)
        {
            return true; // startup fails later with a specific error about the file
        }
    }
}
