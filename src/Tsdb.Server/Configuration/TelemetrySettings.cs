using Tsdb.Embedded.Configuration;

namespace Tsdb.Server.Configuration;

/// <summary>The <see cref="Settings"/> for exporting the server's own traces, metrics and logs.</summary>
internal static class TelemetrySettings
{
    public static Setting<Uri?> Endpoint { get; } = new(
        "Telemetry:Endpoint", "URL", "a URL without credentials or a query, such as http://collector:4318, or none", "none",
        "OTLP endpoint for the server's own traces, metrics and logs. Set `OTEL_EXPORTER_OTLP_HEADERS` to add credentials.")
    {
        Default = null,
        Parse = (string text, out Uri? value) =>
        {
            value = null;
            return text == "none" || (Uri.TryCreate(text, UriKind.Absolute, out value) && value is { Scheme: "http" or "https", UserInfo: "", Query: "" });
        },
    };

    public static Setting<TelemetryProtocol> Protocol { get; } = SettingTypes.Choice(
        "Telemetry:Protocol", TelemetryProtocol.Http,
        "OTLP transport: `http` or `grpc`. Receivers usually accept `http` on port 4318 and `grpc` on port 4317.");

    public static Setting<bool> Traces { get; } = SettingTypes.Flag("Telemetry:Traces", true, "Export traces.");

    public static Setting<bool> Metrics { get; } = SettingTypes.Flag("Telemetry:Metrics", true, "Export the metrics of `/metrics`.");

    public static Setting<bool> Logs { get; } = SettingTypes.Flag("Telemetry:Logs", true, "Export the server log.");

    /// <summary>All telemetry settings, in <c>--help</c> order.</summary>
    public static IReadOnlyList<Setting> All { get; } = [Endpoint, Protocol, Traces, Metrics, Logs];
}
