namespace Tsdb.Server.Configuration;

/// <summary>The <see cref="Settings"/> for exporting the server's own traces, metrics and logs.</summary>
internal static class TelemetrySettings
{
    public static Setting<Uri?> Endpoint { get; } = new(
        "Telemetry:Endpoint", "URL", "an address such as http://collector:4318, without a password or a query, or none", "none",
        "Where the server sends its own traces, metrics and logs, by OpenTelemetry's protocol. OTEL_EXPORTER_OTLP_HEADERS adds credentials.")
    {
        Default = null,
        Parse = (string text, out Uri? value) =>
        {
            value = null;
            return text == "none" || (Uri.TryCreate(text, UriKind.Absolute, out value) && value is { Scheme: "http" or "https", UserInfo: "", Query: "" });
        },
    };

    public static Setting<TelemetryProtocol> Protocol { get; } = SettingTypes.Choice(
        "Telemetry:Protocol", TelemetryProtocol.Http, "How they are sent: receivers mostly take http on port 4318 and grpc on 4317.");

    public static Setting<bool> Traces { get; } = SettingTypes.Flag("Telemetry:Traces", true, "Whether traces are sent there.");

    public static Setting<bool> Metrics { get; } = SettingTypes.Flag("Telemetry:Metrics", true, "Whether what /metrics shows is sent there.");

    public static Setting<bool> Logs { get; } = SettingTypes.Flag("Telemetry:Logs", true, "Whether the log is sent there.");

    /// <summary>All telemetry settings, in <c>--help</c> order.</summary>
    public static IReadOnlyList<Setting> All { get; } = [Endpoint, Protocol, Traces, Metrics, Logs];
}
