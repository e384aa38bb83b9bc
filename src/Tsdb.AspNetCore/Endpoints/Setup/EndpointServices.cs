using System.Diagnostics.CodeAnalysis;
using Tsdb.AspNetCore.Access.Guarding;
using Tsdb.AspNetCore.Configuration;
using Tsdb.AspNetCore.Dashboards;
using Tsdb.AspNetCore.Endpoints.Admin;
using Tsdb.AspNetCore.Endpoints.Charts;
using Tsdb.AspNetCore.Endpoints.Dashboards;
using Tsdb.AspNetCore.Endpoints.Export;
using Tsdb.AspNetCore.Endpoints.Import;
using Tsdb.AspNetCore.Endpoints.Influx;
using Tsdb.AspNetCore.Endpoints.Influx3;
using Tsdb.AspNetCore.Endpoints.Operations;
using Tsdb.AspNetCore.Endpoints.Otlp;
using Tsdb.AspNetCore.Endpoints.Read;
using Tsdb.AspNetCore.Endpoints.RemoteWrite;
using Tsdb.AspNetCore.Endpoints.Status;
using Tsdb.AspNetCore.Endpoints.Streaming;
using Tsdb.AspNetCore.Hosting;
using Tsdb.AspNetCore.Live;
using Tsdb.AspNetCore.Queries;
using Tsdb.AspNetCore.Transport;
using Tsdb.AspNetCore.Transport.Requests;
using Tsdb.Embedded.Configuration;
using Tsdb.Model.Files;
using Tsdb.Query;
using Tsdb.Query.Analysis;

namespace Tsdb.AspNetCore.Endpoints.Setup;

/// <summary>Registers the endpoints that a server and an application share.</summary>
internal static class EndpointServices
{
    /// <summary>Adds each shared <see cref="IEndpoint"/> and its services.</summary>
    /// <remarks>
    /// The host adds logging, the clock, the file system, <see cref="QueryMemory"/>, <see cref="IDatabaseHost"/>, <see cref="IClusterView"/> and
    /// <see cref="IAccessPolicy"/>.
    /// </remarks>
    public static void AddEndpoints(this IServiceCollection services, EndpointOptions options)
    {
        services.AddSingleton(options);
        services.AddSingleton(options.Query);
        services.AddSingleton(new ParsedQueries(options.Query.Engine.Features, options.Query.Engine.Syntax));
        services.AddSingleton<ActiveQueries>();
        services.AddSingleton<QueryMetrics>();
        services.AddSingleton(provider => OpenQueryLog(options.Query.LogFile, provider));
        services.AddSingleton<QueryRecorder>();
        services.AddSingleton<CpuClock>();
        services.AddSingleton<QueryGate>();
        services.AddSingleton<LiveQueries>();
        services.AddSingleton<StreamPump>().AddSingleton<SendTimeout>();
        services.AddSingleton<RequestBudget>();
        services.AddSingleton<LineProtocolReceiver>();
        services.AddSingleton<ImportReceiver>();
        services.AddSingleton<MessageDecoder>();
        services.AddSingleton<CsrfGuard>().AddSingleton<AnonymousGuard>().AddSingleton<SettingRejections>();
        services.AddSingleton<StatementGuard>().AddSingleton<StatementStreams>().AddSingleton<TableQueries>();
        services.AddSingleton<AuditLog>();
        services.AddSingleton<DashboardStore>();
        services.AddSingleton<DashboardFiles>();
        services.AddEndpoint<InfluxWriteEndpoint>().AddEndpoint<RemoteWriteEndpoint>().AddEndpoint<OtlpMetricsEndpoint>().AddEndpoint<InfluxQueryEndpoint>()
            .AddEndpoint<PingEndpoint>().AddEndpoint<HealthEndpoint>().AddEndpoint<InstantQueryEndpoint>().AddEndpoint<RangeQueryEndpoint>()
            .AddEndpoint<ExplainEndpoint>().AddEndpoint<SeriesEndpoint>().AddEndpoint<LabelNamesEndpoint>().AddEndpoint<LabelValuesEndpoint>()
            .AddEndpoint<MetricMetadataEndpoint>().AddEndpoint<ActiveQueriesEndpoint>().AddEndpoint<StreamEndpoints>().AddEndpoint<BuildInfoEndpoint>()
            .AddEndpoint<NotificationsEndpoint>().AddEndpoint<ExemplarsEndpoint>().AddEndpoint<QueryTextEndpoints>().AddEndpoint<RemoteReadEndpoint>()
            .AddEndpoint<FederateEndpoint>().AddEndpoint<CardinalityEndpoint>().AddEndpoint<DatabaseEndpoints>().AddEndpoint<ProbeEndpoints>()
            .AddEndpoint<WebPageEndpoints>().AddEndpoint<InfluxDeleteEndpoint>().AddEndpoint<BucketsEndpoint>().AddEndpoint<OrganizationsEndpoint>()
            .AddEndpoint<ReadyEndpoint>().AddEndpoint<ImportEndpoints>().AddEndpoint<TableEndpoints>().AddEndpoint<StoredTableEndpoints>()
            .AddEndpoint<TableRuleEndpoints>().AddSingleton<ConflictingPosts>()
            .AddEndpoint<NativeFormatEndpoints>().AddEndpoint<ExportEndpoints>().AddEndpoint<Influx3QueryEndpoints>()
            .AddEndpoint<StorageStatusEndpoint>().AddEndpoint<CancelQueryEndpoint>().AddEndpoint<DashboardEndpoints>().AddEndpoint<ForwardingStatusEndpoint>()
            .AddEndpoint<ResendEndpoint>().AddEndpoint<ChartEndpoints>();
    }

    public static IServiceCollection AddEndpoint<[DynamicallyAccessedMembers(DynamicallyAccessedMemberTypes.PublicConstructors)] T>(
        this IServiceCollection services)
        where T : class, IEndpoint => services.AddSingleton<IEndpoint, T>();

    private static QueryLog OpenQueryLog(string path, IServiceProvider provider)
    {
        try
        {
            return new QueryLog(provider.GetRequiredService<IFileSystem>(), path, provider.GetRequiredService<ILogger<QueryLog>>());
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            throw new SettingException(
                $"{QuerySettings.LogFile.Key} ({QuerySettings.LogFile.Option}) is \"{path}\", which cannot be written: {error.Message.TrimEnd('.')}. " +
                "Specify a file in an existing, writable directory, or none.");
        }
    }
}
