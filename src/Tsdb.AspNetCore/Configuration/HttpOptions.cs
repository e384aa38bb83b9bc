using Tsdb.Embedded.Configuration;

namespace Tsdb.AspNetCore.Configuration;

/// <summary>HTTP server settings.</summary>
/// <param name="MaxConnections">The maximum number of open connections.</param>
/// <param name="MaxRequestBytes">The maximum decoded size of a request other than a write.</param>
/// <param name="ShutdownTimeout">How long shutdown waits for requests in flight.</param>
/// <param name="AllowedOrigin">The CORS origin allowed to call the query API; <c>*</c> for any, <c>none</c> for none.</param>
/// <param name="TrustedOrigins">Origins allowed to send state-changing requests, and host names of this server.</param>
/// <param name="PathPrefix">The prefix of all routes, such as <c>/tsdb</c>; empty for none.</param>
internal sealed record HttpOptions(
    long MaxConnections, long MaxRequestBytes, TimeSpan ShutdownTimeout, string AllowedOrigin, IReadOnlyList<string> TrustedOrigins, string PathPrefix)
{
    /// <summary>Memory for the bodies of all requests in flight.</summary>
    public required long MaxTotalRequestBytes { get; init; }

    public static HttpOptions Read(ISettingReader reader) => new(
        reader.Get(HttpSettings.MaxConnections),
        reader.Get(HttpSettings.MaxRequestBytes),
        reader.Get(HttpSettings.ShutdownTimeout),
        reader.Get(HttpSettings.AllowedOrigin),
        [.. reader.GetAll(HttpSettings.TrustedOrigins).Select(origin => origin!)],
        reader.Get(HttpSettings.PathPrefix))
    {
        MaxTotalRequestBytes = reader.Get(MemorySettings.MaxTotalRequestBytes),
    };
}
