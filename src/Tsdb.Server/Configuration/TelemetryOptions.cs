namespace Tsdb.Server.Configuration;

/// <summary>Settings for exporting the server's own telemetry; <see cref="TelemetrySettings"/> describes them.</summary>
internal sealed record TelemetryOptions(Uri? Endpoint, TelemetryProtocol Protocol, bool HasTraces, bool HasMetrics, bool HasLogs)
{
    public static TelemetryOptions Read(SettingReader reader) => new(
        reader.Get(TelemetrySettings.Endpoint),
        reader.Get(TelemetrySettings.Protocol),
        reader.Get(TelemetrySettings.Traces),
        reader.Get(TelemetrySettings.Metrics),
        reader.Get(TelemetrySettings.Logs));
}

/// <summary>The OTLP transports.</summary>
internal enum TelemetryProtocol
{
    /// <summary>Protobuf over HTTP.</summary>
    Http,

    /// <summary>gRPC.</summary>
    Grpc,
}
