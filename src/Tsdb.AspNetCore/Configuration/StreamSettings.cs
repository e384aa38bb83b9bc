using Tsdb.Embedded.Configuration;

namespace Tsdb.AspNetCore.Configuration;

/// <summary>The settings that limit live queries.</summary>
internal static class StreamSettings
{
    public static Setting<TimeSpan> MinStep { get; } = SettingTypes.Duration(
        "Stream:MinStep", TimeSpan.FromMilliseconds(100), TimeSpan.FromMilliseconds(10), TimeSpan.FromHours(1), "Minimum step of a live query.");

    public static Setting<long> MaxQueries { get; } = SettingTypes.Count(
        "Stream:MaxQueries", "queries", 500, 1, 100_000, "Maximum distinct live queries per tenant. Subscribers to the same query count once.");

    public static Setting<long> MaxMessageBytes { get; } = SettingTypes.Size(
        "Stream:MaxMessageBytes", 1L << 20, 1L << 10, 256L << 20, "Maximum result of one step. The latest result of each live query is kept in memory.");

    public static Setting<TimeSpan> Heartbeat { get; } = SettingTypes.Duration(
        "Stream:Heartbeat", TimeSpan.FromSeconds(15), TimeSpan.FromMilliseconds(10), TimeSpan.FromMinutes(10),
        "Maximum idle time of a stream or a long poll. Keeps proxies from closing the connection.");

    public static Setting<TimeSpan> SendTimeout { get; } = SettingTypes.Duration(
        "Stream:SendTimeout", TimeSpan.FromMinutes(5), TimeSpan.FromMilliseconds(100), TimeSpan.FromDays(1),
        "Time a client may take to read one message. A slower client is disconnected. It also limits each piece of an export or another response.");

    /// <summary>All stream settings, in <c>--help</c> order.</summary>
    public static IReadOnlyList<Setting> All { get; } = [MinStep, MaxQueries, MaxMessageBytes, Heartbeat, SendTimeout];
}
