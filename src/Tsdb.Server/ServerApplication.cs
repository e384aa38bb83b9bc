using System.Diagnostics;
using System.Diagnostics.Metrics;
using System.IO.Compression;
using System.Net.Sockets;
using System.Text.Json.Serialization;
using Microsoft.AspNetCore.Authorization;
using Microsoft.AspNetCore.ResponseCompression;
using OpenTelemetry.Metrics;
using OpenTelemetry.Resources;
using Scalar.AspNetCore;
using Tsdb.Embedded;
using Tsdb.Model.Errors;
using Tsdb.Model.Files;
using Tsdb.Query;
using Tsdb.Query.Analysis;
using Tsdb.Server.Access;
using Tsdb.Server.Access.Guarding;
using Tsdb.Server.Access.Registering;
using Tsdb.Server.Clustering;
using Tsdb.Server.Configuration;
using Tsdb.Server.Endpoints;
using Tsdb.Server.Endpoints.Admin;
using Tsdb.Server.Endpoints.Documentation;
using Tsdb.Server.Endpoints.Export;
using Tsdb.Server.Endpoints.Import;
using Tsdb.Server.Endpoints.Influx;
using Tsdb.Server.Endpoints.Operations;
using Tsdb.Server.Endpoints.Otlp;
using Tsdb.Server.Endpoints.Read;
using Tsdb.Server.Endpoints.RemoteWrite;
using Tsdb.Server.Endpoints.Status;
using Tsdb.Server.Endpoints.Streaming;
using Tsdb.Server.Errors;
using Tsdb.Server.Hosting;
using Tsdb.Server.Live;
using Tsdb.Server.Push;
using Tsdb.Server.Queries;
using Tsdb.Server.Telemetry;
using Tsdb.Server.Tenants;
using Tsdb.Server.Transport;
using Tsdb.Server.Transport.Requests;
using Tsdb.Storage.Files;

namespace Tsdb.Server;

/// <summary>Puts the server together from its settings and runs it.</summary>
internal static class ServerApplication
{
    private static readonly Type[] Endpoints =
    [
        typeof(InfluxWriteEndpoint), typeof(RemoteWriteEndpoint), typeof(OtlpMetricsEndpoint), typeof(InfluxQueryEndpoint), typeof(PingEndpoint),
        typeof(HealthEndpoint), typeof(InstantQueryEndpoint), typeof(RangeQueryEndpoint), typeof(ExplainEndpoint), typeof(SeriesEndpoint),
        typeof(LabelNamesEndpoint), typeof(LabelValuesEndpoint), typeof(MetricMetadataEndpoint), typeof(ActiveQueriesEndpoint), typeof(StreamEndpoints),
        typeof(BuildInfoEndpoint), typeof(EmptyEndpoints), typeof(ExemplarsEndpoint), typeof(QueryTextEndpoints), typeof(RemoteReadEndpoint),
        typeof(FederateEndpoint), typeof(CardinalityEndpoint), typeof(SettingsEndpoints), typeof(RuntimeInfoEndpoint), typeof(CompactEndpoint),
        typeof(SnapshotEndpoint), typeof(DeleteSeriesEndpoint), typeof(CleanTombstonesEndpoint), typeof(ClusterStatusEndpoint),
        typeof(ClusterTokenEndpoint), typeof(ClusterPromoteEndpoint), typeof(ClusterChangeEndpoints), typeof(ClusterSettingsEndpoint),
        typeof(TokenEndpoints), typeof(ProbeEndpoints), typeof(WebPageEndpoints), typeof(InfluxDeleteEndpoint), typeof(BucketsEndpoint),
        typeof(ReadyEndpoint), typeof(ImportEndpoints), typeof(NativeFormatEndpoints), typeof(ExportEndpoints), typeof(PushEndpoints),
        typeof(StorageStatusEndpoint), typeof(TenantEndpoints), typeof(AccessStatusEndpoint), typeof(SignInEndpoints), typeof(EndQueryEndpoint),
        typeof(OrganizationsEndpoint), typeof(ClusterRecoverEndpoint), typeof(ClusterVerifyEndpoint),
    ];

    /// <summary>Runs the server until it is told to stop.</summary>
    /// <param name="options">The settings.</param>
    /// <param name="configFile">A configuration file whose Logging section counts too; null for none.</param>
    /// <param name="adjust">Adds what the system's service manager needs; null for nothing.</param>
    /// <returns>The exit code: 0, or 1 when the server could not start.</returns>
    /// <exception cref="SettingException">A setting names what cannot be used.</exception>
    public static async Task<int> RunAsync(ServerOptions options, SettingFile? configFile, Action<IServiceCollection>? adjust)
    {
        SocketThreads.ServeRequests();
        int? exitCode;
        do
        {
            exitCode = await RunOnceAsync(options, configFile, adjust);
        }
        while (exitCode is null);

        return exitCode.Value;
    }

    // Null when the server has to start anew.
    private static async Task<int?> RunOnceAsync(ServerOptions options, SettingFile? configFile, Action<IServiceCollection>? adjust)
    {
        string expected = Path.GetFullPath(options.DataDirectory);
        options = options with { DataDirectory = DataPlace.Find(options.DataDirectory, Environment.CurrentDirectory, AppContext.BaseDirectory) };
        bool isToBeMember = options.Cluster.IsMember;
        if (StoredMembership.IsRelevant(options, PhysicalFileSystem.Instance))
        {
            options = options with { Cluster = StoredMembership.Apply(options, PhysicalFileSystem.Instance) };
        }

        await using WebApplication application = Create(options, configFile, adjust);
        if (isToBeMember && !options.Cluster.IsMember)
        {
            ServerLog.LeftCluster(application.Logger, Path.Combine(options.DataDirectory, "cluster"));
        }

        if (options.DataDirectory != expected)
        {
            ServerLog.DataElsewhere(application.Logger, options.DataDirectory, expected);
        }

        application.Services.GetRequiredService<MeterProvider>(); // what is counted before there is one, such as damage found while opening, is lost
        IClusterHost? cluster = null;
        try
        {
            cluster = application.Services.GetRequiredService<IClusterHost>(); // reads tokens and tenants, which may be damaged
            application.Services.GetService<SystemdStatus>()?.Start();
            await cluster.StartNodeAsync();
            application.Services.GetRequiredService<DatabaseHost>().BeginOpening();
            UsePipeline(application);
            await application.StartAsync();
            cluster.PublishClientAddress(application.Urls);
            ServerLog.Listening(application.Logger, string.Join(", ", application.Urls), ProductVersion.Text);
            TellIfFewConnections(application.Logger, options.Http.MaxConnections);
            await application.WaitForShutdownAsync();
        }
        catch (OperationCanceledException) when (application.Lifetime.ApplicationStopping.IsCancellationRequested)
        {
            // Asked to stop while it was still starting; what made it stop is told below.
        }
        catch (TsdbException error)
        {
            await Console.Error.WriteLineAsync(error.Message);
            return 1;
        }
        catch (Exception error) when (error is IOException or SocketException or UnauthorizedAccessException)
        {
            string addresses = string.Join(", ", options.Listen.Select(address => address.Text));
            await Console.Error.WriteLineAsync(
                $"The server cannot listen on {addresses}: {error.Message.TrimEnd('.')}. {Settings.Listen.Option} names another address.");
            return 1;
        }

        if (cluster is { MustRestart: true })
        {
            return null;
        }

        if (application.Services.GetRequiredService<DatabaseHost>().Failure is not { } failure)
        {
            return 0;
        }

        if (failure is TsdbException and not DataFolderException and not CorruptionException)
        {
            await Console.Error.WriteLineAsync(failure.Message);
            return 1;
        }

        await Console.Error.WriteLineAsync(failure is IOException or UnauthorizedAccessException && !Directory.Exists(options.DataDirectory)
            ? $"The data folder {options.DataDirectory} cannot be created: {failure.Message.TrimEnd('.')}. {Settings.DataDirectory.Option} names another."
            : $"The data folder {options.DataDirectory} cannot be opened: {failure.Message}");
        return 1;
    }

    /// <summary>Makes the server with its services, which still answers nothing: <see cref="UsePipeline"/> comes next.</summary>
    /// <param name="options">The settings.</param>
    /// <param name="configFile">A configuration file whose Logging section counts too; null for none.</param>
    /// <param name="adjust">Changes the services before they are fixed.</param>
    public static WebApplication Create(ServerOptions options, SettingFile? configFile = null, Action<IServiceCollection>? adjust = null)
    {
        // Compiling what queries need takes longest of all that a start does, and has no need of the rest.
        var warmUp = new QueryWarmUp(options.Query, PhysicalFileSystem.Instance, TimeProvider.System);

        // The folder of the program, not the current one, has the program's appsettings.json.
        WebApplicationBuilder builder = WebApplication.CreateSlimBuilder(new WebApplicationOptions { ContentRootPath = AppContext.BaseDirectory });
        if (configFile is not null)
        {
            builder.Configuration.AddConfiguration(configFile.ToConfiguration());
        }

        LogLevels.Check(builder.Configuration);

        // What stops a start is said in one sentence, by RunAsync; the host would add its stack.
        builder.Logging.AddFilter("Microsoft.Extensions.Hosting.Internal.Host", LogLevel.None);
        builder.Logging.AddFilter("DotNext", LogLevel.Error); // that a member does not answer is told once by the cluster itself, not four times a second
        builder.Logging.AddFilter("DotNext.Net.Cluster.Consensus.Raft.NetworkTransport", LogLevel.None); // or anybody it refuses could fill the log
        builder.Logging.AddSimpleConsole(console =>
        {
            console.SingleLine = true;
            console.UseUtcTimestamp = true;
            console.TimestampFormat = "yyyy-MM-dd'T'HH:mm:ss.fff'Z' ";
        });
        VisibleConsoleFormatter.Use(builder.Services);
        builder.Services.PostConfigure<LoggerFilterOptions>(UnloggedRequests.Spare);
        builder.AddTransport(options);
        AddServices(builder.Services, options);
        builder.Services.AddSingleton(_ => warmUp); // made by a function, it is disposed with the others
        adjust?.Invoke(builder.Services);
        return builder.Build();
    }

    /// <summary>Makes the server answer every endpoint's requests.</summary>
    /// <param name="application">A server that was not started yet.</param>
    public static void UsePipeline(WebApplication application)
    {
        if (application.Services.GetRequiredService<ServerOptions>().Http.PathPrefix is { Length: > 0 } prefix)
        {
            application.UsePathBase(prefix);
        }

        application.Use(application.Services.GetRequiredService<OtlpListener>().Follow);
        SilentTimeouts.Watch(application.Services.GetRequiredService<DiagnosticListener>());
        application.UseMiddleware<CorsMiddleware>();
        application.UseResponseCompression();
        application.UseRouting();
        application.UseMiddleware<ErrorMiddleware>();
        application.UseAccess();
        application.UseMiddleware<ForeignPageMiddleware>();
        application.UseMiddleware<HandOverMiddleware>();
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

        // The page is all there is: it fetches nothing from, and sends nothing to, anybody else.
        application.MapScalarApiReference("/docs", scalar => scalar
            .WithTitle("TsdbServer").WithOpenApiRoutePattern("/openapi/{documentName}.json").DisableDefaultFonts().DisableTelemetry().DisableAgent()
            .HideDeveloperTools())
            .Finally(page => page.Metadata.Add(page.Metadata.OfType<IAllowAnonymous>().Any() ? RoutePolicy.Public : RoutePolicy.AnyReader)); // its scripts
        application.MapPrometheusScrapingEndpoint("/metrics").WithMetadata(RoutePolicy.ServerStatus);
        RoutePolicy.RequireForAll(application);
    }

    private static void TellIfFewConnections(ILogger logger, long wanted)
    {
        if (OpenFileLimit.Read() is { } files && OpenFileLimit.ConnectionsOf(files, wanted) is var connections && connections < wanted)
        {
            bool isPlenty = wanted == Settings.HttpMaxConnections.Default && connections >= wanted / 2; // and nobody asked for more
            ServerLog.FewConnections(logger, isPlenty ? LogLevel.Debug : LogLevel.Warning, connections, wanted, files);
        }
    }

    private static void AddServices(IServiceCollection services, ServerOptions options)
    {
        services.Configure<HostOptions>(host => host.ShutdownTimeout = options.Http.ShutdownTimeout);
        services.AddSingleton(options);
        services.AddSingleton(TimeProvider.System);
        services.AddSingleton<IFileSystem>(PhysicalFileSystem.Instance);
        services.AddSingleton<DatabaseHost>();
        services.AddHostedService(provider => provider.GetRequiredService<DatabaseHost>());
        services.AddCluster(options); // the last one is stopped first: other nodes read the database
        services.AddSingleton<PushGateway>();
        services.AddHostedService<PushRepeater>();
        services.AddSingleton<OtlpListener>();
        services.AddHostedService(provider => provider.GetRequiredService<OtlpListener>());
        AddQueries(services, options.Query);
        services.AddSingleton(new ParsedQueries(options.Query.Features, options.Query.Syntax));
        services.AddSingleton<LineProtocolReceiver>();
        services.AddSingleton<ImportReceiver>();
        services.AddSingleton<MessageDecoder>();
        services.AddSingleton<ForeignPages>();
        services.AddAccess(options);
        foreach (Type endpoint in Endpoints)
        {
            services.AddSingleton(typeof(IEndpoint), endpoint);
        }

        services.AddResponseCompression(compression =>
        {
            // Of those a client likes as well, the first is taken.
            compression.Providers.Add<ZstdCompressionProvider>();
            compression.Providers.Add<GzipCompressionProvider>();
            compression.MimeTypes = [.. ResponseCompressionDefaults.MimeTypes, JsonLineWriter.Type, CsvWriter.Type];
        });
        services.Configure<GzipCompressionProviderOptions>(gzip => gzip.Level = CompressionLevel.Fastest);
        services.AddApiDocument();
        services.ConfigureHttpJsonOptions(json => json.SerializerOptions.NumberHandling = JsonNumberHandling.Strict);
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

    private static void AddQueries(IServiceCollection services, QueryOptions options)
    {
        services.AddSingleton(options);
        services.AddSingleton(new QueryMemory(options.MaxTotalBytes));
        services.AddSingleton<ActiveQueries>();
        services.AddSingleton<QueryMetrics>();
        services.AddSingleton(provider => OpenQueryLog(options.LogFile, provider));
        services.AddSingleton<QueryRecorder>();
        services.AddSingleton<ThreadClock>();
        services.AddSingleton<QueryGate>();
        services.AddSingleton<LiveQueries>();
        services.AddSingleton<StreamPump>();
    }

    private static QueryLog OpenQueryLog(string path, IServiceProvider provider)
    {
        try
        {
            return new QueryLog(provider.GetRequiredService<IFileSystem>(), path, provider.GetRequiredService<ILogger<QueryLog>>());
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            throw new SettingException(
                $"{Settings.QueryLogFile.Key} ({Settings.QueryLogFile.Option}) is \"{path}\", which cannot be written: {error.Message.TrimEnd('.')}. " +
                "Name a file in a folder that exists and may be written, or none.");
        }
    }

    // The exporter's own buckets are made for milliseconds; every duration here is in seconds. And for each instrument it makes room for 2,000 sets of tags,
    // 144 KB, where most have a few.
    private static MetricStreamConfiguration? InstrumentView(Instrument instrument)
    {
        const int fewTagSets = 64;
        bool hasMany = instrument.Name is "storage_damaged_samples" or "dotnet.exceptions" or "http.server.request.duration" or "kestrel.connection.duration";
        int? tagSets = instrument.Meter.Name == TenantMetrics.MeterName ? TenantChanges.MaxTenants + 1 : hasMany ? null : fewTagSets;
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
