using System.Runtime.CompilerServices;
using OpenTelemetry;
using OpenTelemetry.Exporter;
using OpenTelemetry.Logs;
using OpenTelemetry.Metrics;
using OpenTelemetry.Resources;
using OpenTelemetry.Trace;
using Tsdb.Embedded;
using Tsdb.Server.Configuration;

namespace Tsdb.Server.Telemetry;

/// <summary>Exports the server's own traces, metrics and logs over OTLP.</summary>
internal static class TelemetryExport
{
    private const string ClusterCalls = "/tsdb.cluster.";

    private static readonly string[] Probes = ["/-/healthy", "/-/ready", "/health", "/ready", "/ping", "/metrics"];

    /// <summary>Adds the exporters.</summary>
    [MethodImpl(MethodImplOptions.NoInlining)] // loads the exporter assemblies only when this is called
    public static void Add(IServiceCollection services, Uri receiver, TelemetryOptions options)
    {
        services.AddHostedService<ExportFailures>();

        // Distinguishes instances. OTEL_SERVICE_NAME and OTEL_RESOURCE_ATTRIBUTES take precedence.
        OpenTelemetryBuilder telemetry = services.AddOpenTelemetry().ConfigureResource(resource => resource
            .AddAttributes([new("service.instance.id", Environment.MachineName)])
            .AddEnvironmentVariableDetector());
        if (options.HasTraces)
        {
            telemetry.WithTracing(traces => traces
                .AddSource(TimeSeriesDatabase.TelemetryName)
                .AddAspNetCoreInstrumentation(requests => requests.Filter = ShouldTrace)
                .AddOtlpExporter(exporter => SetEndpoint(exporter, "traces")));
        }

        if (options.HasMetrics)
        {
            telemetry.WithMetrics(metrics => metrics.AddOtlpExporter(exporter => SetEndpoint(exporter, "metrics")));
        }

        if (options.HasLogs)
        {
            telemetry.WithLogging(logs => logs.AddOtlpExporter(exporter => SetEndpoint(exporter, "logs")), logs => logs.IncludeFormattedMessage = true);
        }

        void SetEndpoint(OtlpExporterOptions exporter, string signal) => (exporter.Protocol, exporter.Endpoint) = options.Protocol == TelemetryProtocol.Grpc
            ? (OtlpExportProtocol.Grpc, receiver)
            : (OtlpExportProtocol.HttpProtobuf, new Uri($"{receiver.AbsoluteUri.TrimEnd('/')}/v1/{signal}"));
    }

    // Probes and node-to-node calls arrive every few seconds and would drown out the other traces.
    private static bool ShouldTrace(HttpContext context) =>
        context.Request.Headers.TraceParent.Count > 0
        || (context.Request.Path.Value is { } path && !Probes.Contains(path) && !path.StartsWith(ClusterCalls, StringComparison.Ordinal));
}
