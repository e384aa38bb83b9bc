using Tsdb.Embedded.Configuration;

namespace Tsdb.AspNetCore.Configuration;

/// <summary>The settings of HTTP.</summary>
internal static class HttpSettings
{
    public static Setting<long> MaxConnections { get; } = SettingTypes.Count(
        "Http:MaxConnections", "connections", 20_000, 1, 1_000_000,
        "Maximum open connections. Further connections are closed. Lowered if the limit on open files is low.");

    public static Setting<long> MaxRequestBytes { get; } = SettingTypes.Size(
        "Http:MaxRequestBytes", 4L << 20, 1L << 10, 1L << 30, "Maximum body of a request other than a write.");

    public static Setting<TimeSpan> ShutdownTimeout { get; } = SettingTypes.Duration(
        "Http:ShutdownTimeout", TimeSpan.FromSeconds(30), TimeSpan.FromSeconds(1), TimeSpan.FromHours(1), "How long shutdown waits for requests in flight.");

    public static Setting<string> AllowedOrigin { get; } = SettingTypes.Text(
        "Http:AllowedOrigin", "ORIGIN", "an origin such as https://grafana.example, * or none", "none",
        "Origin whose pages may read through the query API (CORS). With `*`, any website that a user opens can read whatever needs no token.");

    public static Setting<string?> TrustedOrigins { get; } = new(
        "Http:TrustedOrigins", "ORIGIN", "an origin such as https://tsdb.example or a host name such as tsdb.example, or none", "none",
        "Origin whose pages may read, write and delete. Also list the host names of this server, such as that of a reverse proxy. IP addresses, " +
        "`localhost` and the machine's name need no entry.")
    {
        Default = null,
        Parse = WebOrigin.TryParse,
        IsRepeatable = true,
    };

    public static Setting<string> PathPrefix { get; } = new(
        "Http:PathPrefix", "PATH", "a path such as /tsdb, or / for none", "/",
        "Path prefix under which a reverse proxy publishes the server. Requests without the prefix are also served.")
    {
        Default = "",
        Parse = (string text, out string value) =>
        {
            value = text.TrimEnd('/');
            return text.StartsWith('/') && text.IndexOfAny(['?', '#', '%', ' ']) < 0 && !text.Contains("//", StringComparison.Ordinal);
        },
    };

    /// <summary>All HTTP settings, in <c>--help</c> order.</summary>
    public static IReadOnlyList<Setting> All { get; } =
        [MaxConnections, MaxRequestBytes, MemorySettings.MaxTotalRequestBytes, ShutdownTimeout, AllowedOrigin, TrustedOrigins, PathPrefix];
}
