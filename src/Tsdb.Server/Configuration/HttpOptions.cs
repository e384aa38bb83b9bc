namespace Tsdb.Server.Configuration;

/// <summary>Settings of the transport.</summary>
/// <param name="MaxConnections">Connections open at once.</param>
/// <param name="MaxRequestBytes">Decoded bytes of a request that is no write.</param>
/// <param name="ShutdownTimeout">How long a stop waits for requests in flight.</param>
/// <param name="AllowedOrigin">The web origin whose pages may call the query API; <c>*</c> for any, <c>none</c> for none.</param>
/// <param name="TrustedOrigins">Web origins whose pages may change something, and names of this server.</param>
/// <param name="PathPrefix">The path in front of every other, <c>/tsdb</c>; empty for none.</param>
internal sealed record HttpOptions(
    long MaxConnections, long MaxRequestBytes, TimeSpan ShutdownTimeout, string AllowedOrigin, IReadOnlyList<string> TrustedOrigins, string PathPrefix)
{
    /// <summary>Memory for the bodies of all requests in flight.</summary>
    public required long MaxTotalRequestBytes { get; init; }

    /// <summary>Takes the transport's settings from wherever they are given.</summary>
    public static HttpOptions Read(SettingReader reader) => new(
        reader.Get(Settings.HttpMaxConnections),
        reader.Get(Settings.HttpMaxRequestBytes),
        reader.Get(Settings.HttpShutdownTimeout),
        reader.Get(Settings.HttpAllowedOrigin),
        [.. reader.GetAll(Settings.HttpTrustedOrigins).Select(origin => origin!)],
        reader.Get(Settings.HttpPathPrefix))
    {
        MaxTotalRequestBytes = reader.Get(MemorySettings.MaxTotalRequestBytes),
    };
}
