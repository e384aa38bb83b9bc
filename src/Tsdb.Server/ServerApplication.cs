using System.Diagnostics;
using System.Diagnostics.Metrics;
using System.IO.Compression;
using Microsoft.AspNetCore.Authorization;
using Microsoft.AspNetCore.ResponseCompression;
using Microsoft.Extensions.Configuration.Memory;
using OpenTelemetry.Metrics;
using OpenTelemetry.Resources;
using Scalar.AspNetCore;
using Tsdb.AspNetCore.Access;
using Tsdb.AspNetCore.Configuration;
using Tsdb.AspNetCore.Endpoints;
using Tsdb.AspNetCore.Endpoints.Admin;
using Tsdb.AspNetCore.Endpoints.Dashboards;
using Tsdb.AspNetCore.Endpoints.Export;
using Tsdb.AspNetCore.Endpoints.Import;
using Tsdb.AspNetCore.Endpoints.Influx;
using Tsdb.AspNetCore.Endpoints.Influx3;
using Tsdb.AspNetCore.Endpoints.Otlp;
using Tsdb.AspNetCore.Endpoints.Setup;
using Tsdb.AspNetCore.Endpoints.Status;
using Tsdb.AspNetCore.Errors;
using Tsdb.AspNetCore.Hosting;
using Tsdb.AspNetCore.Transport;
using Tsdb.AspNetCore.Transport.Requests;
using Tsdb.Embedded;
using Tsdb.Embedded.Configuration;
using Tsdb.Model.Files;
using Tsdb.Query;
using Tsdb.Server.Access.Guarding;
using Tsdb.Server.Access.Registering;
using Tsdb.Server.Clustering;
using Tsdb.Server.Configuration;
using Tsdb.Server.ContinuousQueries;
using Tsdb.Server.Endpoints.Admin;
using Tsdb.Server.Endpoints.Documentation;
using Tsdb.Server.Endpoints.Import;
using Tsdb.Server.Endpoints.Influx;
using Tsdb.Server.Endpoints.Influx3;
using Tsdb.Server.Endpoints.Monitoring;
using Tsdb.Server.Endpoints.Operations;
using Tsdb.Server.Endpoints.Otlp;
using Tsdb.Server.Endpoints.Status;
using Tsdb.Server.Hosting;
using Tsdb.Server.Monitoring;
using Tsdb.Server.Mqtt;
using Tsdb.Server.Push;
using Tsdb.Server.Reads;
using Tsdb.Server.Reloading;
using Tsdb.Server.Ruler;
using Tsdb.Server.Telemetry;
using Tsdb.Server.Tenants;
using Tsdb.Server.Transport;
using Tsdb.Server.Upgrade;
using Tsdb.Storage.Files;
using Tsdb.Storage.Groups;
using Tsdb.Storage.Recovery;

namespace Tsdb.Server;

/// <summary>Builds the server from its settings and runs it.</summary>
internal static class ServerApplication
{
    /// <summary>Runs the server until shutdown.</summary>
    /// <param name="options">The settings.</param>
    /// <param name="configFile">A configuration file whose Logging section also applies; null for none.</param>
    /// <param name="adjust">Adds the service manager integration; null for none.</param>
    /// <returns>The exit code: 0, or 1 when the server could not start.</returns>
    /// <exception cref="SettingException">A setting names a resource that cannot be used.</exception>
    public static async Task<int> RunAsync(ServerOptions options, SettingFile? configFile, Action<IServiceCollection>? adjust)
    {
        int? exitCode;
        do
        {
            exitCode = await RunOnceAsync(options, configFile, adjust);
            options = exitCode is null && options.Monitoring.ConfigPath is not null ? PrometheusFile.Apply(options) : options; // it may have been reloaded
        }
        while (exitCode is null);

        return exitCode.Value;
    }

    // Returns null if the server must restart.
    private static async Task<int?> RunOnceAsync(ServerOptions options, SettingFile? configFile, Action<IServiceCollection>? adjust)
    {
        options = options with { DataDirectory = Path.GetFullPath(options.DataDirectory) };
        TextWriter errors = Console.Error; // opened now, while there are descriptors
        try
        {
            return await ServeAsync(options, configFile, adjust);
        }
        catch (Exception error) when (StartupFailure.IsExpected(error))
        {
            await errors.WriteLineAsync(StartupFailure.Of(error, options));
            return 1;
        }
    }

    private static async Task<int?> ServeAsync(ServerOptions options, SettingFile? configFile, Action<IServiceCollection>? adjust)
    {
        bool hasMemberFlags = options.Cluster.IsMember;
        PrometheusDirectory.Reject(PhysicalFileSystem.Instance, options.DataDirectory); // a cluster node writes before the database opens
        new SeparateVolumes(PhysicalFileSystem.Instance, new DataDirectory(options.DataDirectory)).RequireMounted();
        if (StoredMembership.IsRelevant(options, PhysicalFileSystem.Instance))
        {
            options = options with { Cluster = StoredMembership.Apply(options, PhysicalFileSystem.Instance) };
        }

        // A position belongs to the WAL of one node, so it would not follow a failover or a move.
        if (options.Forward.Url is not null && (options.Cluster.IsMember || options.Cluster.Follow is not null))
        {
            throw new SettingException($"{ForwardSettings.Url.Option} is not available on a member of a cluster or a standby. Use remote_write there.");
        }

        await using WebApplication application = Create(options, configFile, adjust);
        foreach (string note in options.Notes)
        {
            ServerLog.CommandLineNote(application.Logger, note);
        }

        if (hasMemberFlags && !options.Cluster.IsMember)
        {
            ServerLog.LeftCluster(application.Logger, Path.Combine(options.DataDirectory, "cluster"));
        }

        application.Services.GetRequiredService<MeterProvider>(); // earlier measurements, such as corruption found while opening, would be lost
        IClusterHost? cluster = null;
        try
        {
            cluster = application.Services.GetRequiredService<IClusterHost>(); // reads tokens and tenants, which may be corrupt
            StartMetrics(application.Services);
            application.Services.GetService<SystemdStatus>()?.Start();
            await cluster.StartNodeAsync();
            application.Services.GetRequiredService<DatabaseHost>().BeginOpening();
            UsePipeline(application);
            await application.StartAsync();
            cluster.PublishClientAddress(application.Urls);
            ServerLog.Listening(application.Logger, string.Join(", ", application.Urls), ProductVersion.Text);
            WarnIfFewConnections(application.Logger, options.Http.MaxConnections);
            await application.WaitForShutdownAsync();
        }
        catch (OperationCanceledException) when (application.Lifetime.ApplicationStopping.IsCancellationRequested)
        {
            // Stopped during startup; the cause is reported below.
        }

        if (cluster is { MustRestart: true })
        {
            return null;
        }

        if (application.Services.GetRequiredService<DatabaseHost>().Failure is not { } failure)
        {
            return 0;
        }

        await Console.Error.WriteLineAsync(StartupFailure.OfDatabase(failure, options.DataDirectory));
        return 1;
    }

    /// <summary>Builds the server and its services. Call <see cref="UsePipeline"/> next to add request handling.</summary>
    /// <param name="options">The settings.</param>
    /// <param name="configFile">A configuration file whose Logging section also applies; null for none.</param>
    /// <param name="adjust">Modifies the services before they are built.</param>
    public static WebApplication Create(ServerOptions options, SettingFile? configFile = null, Action<IServiceCollection>? adjust = null)
    {
        // appsettings.json is next to the executable, not in the working directory.
        WebApplicationBuilder builder = WebApplication.CreateSlimBuilder(new WebApplicationOptions { ContentRootPath = AppContext.BaseDirectory });
        builder.Configuration.Sources.Insert(0, new MemoryConfigurationSource { InitialData = [new("Logging:LogLevel:Microsoft", "Warning")] });
        if (configFile is not null)
        {
            builder.Configuration.AddConfiguration(configFile.ToConfiguration());
        }

        builder.AddLog(options);
        builder.AddTransport(options);
        AddServices(builder.Services, options);
        adjust?.Invoke(builder.Services);
        return builder.Build();
    }

    /// <summary>Adds the middleware and endpoints.</summary>
    /// <param name="application">A server that was not started yet.</param>
    public static void UsePipeline(WebApplication application)
    {
        if (application.Services.GetRequiredService<ServerOptions>().Http.PathPrefix is { Length: > 0 } prefix)
        {
            application.UsePathBase(prefix);
        }

        application.Use(application.Services.GetRequiredService<OtlpListener>().CapturePipeline);
        if (application.Services.GetService<InProcessWriter>() is { } writer)
        {
            application.Use(writer.CapturePipeline);
        }

        HeaderTimeoutObserver.Subscribe(application.Services.GetRequiredService<DiagnosticListener>());
        application.Use(BrowserDisconnects.ObserveAsync);
        application.UseMiddleware<CorsMiddleware>();
        application.UseResponseCompression();
        application.UseRouting();
        application.UseMiddleware<ErrorMiddleware>();
        application.UseMiddleware<FlightStatusMiddleware>();
        application.UseAccess();
        application.UseMiddleware<CsrfMiddleware>();
        application.Use((context, next) =>
        {
            DataParameters.Check(context, context.Request.Query);
            return next(context);
        });
        if (application.Services.GetRequiredService<ServerOptions>().Cluster.Listen is not null)
        {
            application.UseMiddleware<ClusterMiddleware>();
        }

        application.UseMiddleware<WriteLimitMiddleware>();
        foreach (IEndpoint endpoint in application.Services.GetServices<IEndpoint>())
        {
            endpoint.Map(application);
        }

        application.MapApiDocument();

        // The page is self-contained: it makes no requests to third parties.
        application.MapScalarApiReference("/docs", scalar => scalar
            .WithTitle("TsdbServer").WithOpenApiRoutePattern("/openapi/{documentName}.json").DisableDefaultFonts().DisableTelemetry().DisableAgent()
            .HideDeveloperTools())
            .Finally(page => page.Metadata.Add(page.Metadata.OfType<IAllowAnonymous>().Any() ? RoutePolicy.Public : RoutePolicy.AnyReader)); // its scripts
        application.MapPrometheusScrapingEndpoint("/metrics").WithMetadata(RoutePolicy.ServerStatus);
        RoutePolicy.RequireForAll(application);
    }

    private static void WarnIfFewConnections(ILogger logger, long wanted)
    {
        if (OpenFileLimit.Read() is { } files && OpenFileLimit.ConnectionsOf(files, wanted) is var connections && connections < wanted)
        {
            bool isSufficient = wanted == HttpSettings.MaxConnections.Default && connections >= wanted / 2; // at least half of an unchanged default
            ServerLog.ConnectionLimitLowered(logger, isSufficient ? LogLevel.Debug : LogLevel.Warning, connections, wanted, files);
        }
    }

    private static void AddServices(IServiceCollection services, ServerOptions options)
    {
        services.Configure<HostOptions>(host => host.ShutdownTimeout = options.Http.ShutdownTimeout);
        services.AddSingleton(options);
        services.AddSingleton(TimeProvider.System);
        services.AddSingleton<IFileSystem>(PhysicalFileSystem.Instance);
        services.AddSingleton<SettingsStore>().AddSingleton<DatabaseHost>();
        services.AddHostedService(provider => provider.GetRequiredService<DatabaseHost>());
        services.AddSingleton<MetricReads>().AddSingleton<ReadsKeeper>();
        services.AddHostedService(provider => provider.GetRequiredService<ReadsKeeper>()); // stopped after everything that reads
        services.AddHostedService<TokenUseKeeper>();
        services.AddCluster(options); // registered later, so stopped earlier: other nodes read the database
        if (options.Web is not null)
        {
            services.AddSingleton<WebConfigReloader>().AddHostedService(provider => provider.GetRequiredService<WebConfigReloader>());
        }

        services.AddHostedService<HangUpListener>(); // before the configuration is loaded, so that no change is missed
        services.AddMonitoring(options);
        services.AddSingleton<NodeFanOut>();
        services.AddSingleton<HomeState>().AddSingleton<GroupUpgradeService>();
        services.AddSingleton<IHomeState>(provider => provider.GetRequiredService<GroupUpgradeService>());
        services.AddHostedService(provider => provider.GetRequiredService<GroupUpgradeService>());
        services.AddSingleton<PushGateway>();
        services.AddSingleton<RuleStore>().AddSingleton<SilenceStore>();
        services.AddHostedService<PushRepeater>();
        services.AddSingleton<ContinuousQueryService>();
        services.AddHostedService(provider => provider.GetRequiredService<ContinuousQueryService>());
        services.AddHostedService<TagLearningService>();
        services.AddSingleton<OtlpListener>();
        services.AddHostedService(provider => provider.GetRequiredService<OtlpListener>());
        if (options.Udp is not null || options.Mqtt is not null)
        {
            services.AddSingleton<InProcessWriter>();
        }

        if (options.Mqtt is { } mqtt)
        {
            services.AddSingleton(mqtt).AddSingleton<MqttReport>().AddSingleton<MessageWriter>();
            services.AddSingleton<StoredSession>().AddSingleton<SessionFilters>().AddSingleton<MqttSubscriber>();
            services.AddHostedService(provider => provider.GetRequiredService<MqttSubscriber>());
        }

        if (options.Udp is { } udp)
        {
            services.AddSingleton(udp).AddSingleton<UdpOutcomes>().AddSingleton<UdpListener>();
            services.AddHostedService(provider => provider.GetRequiredService<UdpListener>());
        }

        long queryBytes = options.Query.Engine.Memory.MaxBytes;
        services.AddSingleton(new QueryMemory(queryBytes) { Setting = QuerySettings.MaxTotalBytes.Key, SpareBytes = queryBytes / 16 });
        services.AddSingleton<IDatabaseHost>(provider => provider.GetRequiredService<DatabaseHost>());
        services.AddSingleton<IClusterView>(provider => provider.GetRequiredService<IClusterHost>());
        services.AddSingleton<IContinuousQueryRunner>(provider => provider.GetRequiredService<ContinuousQueryService>());
        services.AddEndpoints(options);
        services.AddAccess(options);
        services.AddEndpoint<SettingsEndpoints>().AddEndpoint<RuntimeInfoEndpoint>().AddEndpoint<ClusterStatusEndpoint>().AddEndpoint<ClusterEndpoints>()
            .AddEndpoint<ClusterVerifyEndpoint>().AddEndpoint<RetentionEndpoints>().AddEndpoint<TokenEndpoints>().AddEndpoint<PushEndpoints>()
            .AddEndpoint<TierEndpoints>().AddEndpoint<TenantEndpoints>().AddEndpoint<AccessStatusEndpoint>().AddEndpoint<SignInEndpoints>()
            .AddEndpoint<ShardEndpoints>().AddEndpoint<TargetEndpoints>().AddEndpoint<AlertmanagersEndpoint>().AddEndpoint<WebhookEndpoints>()
            .AddEndpoint<ReloadEndpoint>().AddEndpoint<MqttEndpoints>().AddEndpoint<SilenceEndpoints>().AddEndpoint<FiringAlertsEndpoint>()
            .AddEndpoint<RuleEndpoints>().AddEndpoint<UnreadMetricsEndpoints>().AddEndpoint<HaStatusEndpoint>().AddEndpoint<FlightEndpoint>()
            .AddEndpoint<AlertmanagerStatusEndpoint>();
        services.AddSingleton(ArrowFormats.Stream);
        if (options.Monitoring.HasRulesApi)
        {
            services.AddEndpoint<RulerEndpoints>();
        }
        else
        {
            services.AddEndpoint<DisabledRulerEndpoints>();
        }

        services.AddSingleton<IResponseCompressionProvider, CompressionPolicy>();
        services.AddResponseCompression(compression =>
        {
            // Among encodings of equal quality, the first wins. Grafana passes on the list of its user's browser, but cannot decode zstd.
            compression.Providers.Add<GzipCompressionProvider>();
            compression.Providers.Add<ZstdCompressionProvider>();
            compression.MimeTypes = [.. ResponseCompressionDefaults.MimeTypes, JsonLineWriter.Type, CsvWriter.Type, TableFormat.JsonLinesType];
        });
        services.Configure<GzipCompressionProviderOptions>(gzip => gzip.Level = CompressionLevel.Fastest);
        services.AddApiDocument(
            ErrorJson.Default, TableJson.Default, OtlpResponseJson.Default, InfluxJson.Default, DatabaseStatusJson.Default, StatusJson.Default,
            SnapshotJson.Default, AdminJson.Default, MonitoringJson.Default, DashboardJson.Default);
        services.AddSingleton<ProcessMetrics>().AddSingleton<BackupMetrics>().AddSingleton<PrometheusMetrics>();
        services.AddOpenTelemetry()
            .ConfigureResource(resource => resource.AddService("tsdb", serviceVersion: ProductVersion.Text, autoGenerateServiceInstanceId: false))
            .WithMetrics(metrics => metrics
                .AddMeter(TimeSeriesDatabase.TelemetryName, "Tsdb.*", "Microsoft.AspNetCore.Hosting", "Microsoft.AspNetCore.Server.Kestrel")
                .AddRuntimeInstrumentation()
                .AddView(InstrumentView)
                .AddPrometheusExporter());
        if (options.Telemetry.Endpoint is { } receiver)
        {
            TelemetryExport.Add(services, receiver, options.Telemetry);
        }
    }

    // The exporter must already listen, and the database must not be opening yet.
    private static void StartMetrics(IServiceProvider services)
    {
        services.GetRequiredService<ProcessMetrics>();
        services.GetRequiredService<BackupMetrics>();
        if (services.GetRequiredService<ServerOptions>().Monitoring.IsEnabled)
        {
            services.GetRequiredService<PrometheusMetrics>();
        }
    }

    // The exporter's default buckets suit milliseconds, but all durations here are in seconds. It also preallocates 2,000 tag sets (144 KB) per instrument,
    // though most need only a few.
    private static MetricStreamConfiguration? InstrumentView(Instrument instrument)
    {
        const int fewTagSets = 64;
        bool hasMany = instrument.Name is "storage_damaged_samples" or "dotnet.exceptions" or "http.server.request.duration" or "kestrel.connection.duration";
        int? tagSets = instrument.Meter.Name switch
        {
            TenantMetrics.MeterName => TenantChanges.MaxTenants + 1,
            MonitoringSetup.MeterName => null, // by job and by rule group
            _ => hasMany ? null : fewTagSets,
        };
        bool isDuration = instrument.Unit == "s" && instrument.GetType().GetGenericTypeDefinition() == typeof(Histogram<>);
        return isDuration
            ? new ExplicitBucketHistogramConfiguration
            {
                Boundaries = [0.0001, 0.0005, 0.001, 0.0025, 0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10, 30, 120],
                CardinalityLimit = tagSets,
            }
            : tagSets is null ? null : new MetricStreamConfiguration { CardinalityLimit = tagSets };
    }
}
