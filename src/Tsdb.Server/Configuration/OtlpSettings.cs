using Tsdb.Embedded.Configuration;

namespace Tsdb.Server.Configuration;

/// <summary>The settings of the OTLP receiver.</summary>
internal static class OtlpSettings
{
    private const string DefaultListen = "127.0.0.1:4317";

    public static Setting<ListenAddress?> Listen { get; } = new(
        "Otlp:Listen", "ADDRESS:PORT", "an IP address, localhost or *, and a port, such as 0.0.0.0:4317, or none", DefaultListen,
        "Address for OTLP/gRPC; OTLP/HTTP uses the next port. `https://` enables TLS, and `none` disables both ports. A port that is in use is logged and " +
        "skipped. Non-loopback addresses have the same requirements as for `Listen`, where OTLP/HTTP is always served too.")
    {
        Default = ListenAddress.TryParse(DefaultListen, out ListenAddress? address) ? address : throw new System.Diagnostics.UnreachableException(),
        Parse = (string text, out ListenAddress? value) =>
        {
            value = null;
            return text == "none" || ListenAddress.TryParse(text, out value);
        },
    };

    /// <summary>All OTLP settings, in <c>--help</c> order.</summary>
    public static IReadOnlyList<Setting> All { get; } = [Listen, WriteSettings.MaxOtlpBytes, .. OtlpTranslationSettings.All];
}
