namespace Tsdb.Server.Configuration;

/// <summary>What the server sends of itself, and where; <see cref="TelemetrySettings"/> describes it.</summary>
internal sealed record TelemetryOptions(Uri? Endpoint, TelemetryProtocol Protocol, bool HasTraces, bool HasMetrics, bool HasLogs)
{
    /// <summary>Takes the settings from wherever they are given.</summary>
    public static TelemetryOptions Read(SettingReader reader) => new(
        reader.Get(TelemetrySettings.Endpoint),
        reader.Get(TelemetrySettings.Protocol),
        reader.Get(TelemetrySettings.Traces),
        reader.Get(TelemetrySettings.Metrics),
        reader.Get(TelemetrySettings.Logs));
}

/// <summary>The transports of OpenTelemetry's protocol.</summary>
internal enum TelemetryProtocol
{
    /// <summary>Protobuf over HTTP.</summary>
    Http,

    /// <summary>gRPC.</summary>
    Grpc,
}
