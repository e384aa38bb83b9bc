namespace Tsdb.Server.Configuration;

/// <summary>The <see cref="Settings"/> that limit live queries.</summary>
internal static class StreamSettings
{
    public static Setting<TimeSpan> MinStep { get; } = SettingTypes.Duration(
        "Stream:MinStep", TimeSpan.FromMilliseconds(100), TimeSpan.FromMilliseconds(10), TimeSpan.FromHours(1), "The shortest step of a live query.");

    public static Setting<long> MaxQueries { get; } = SettingTypes.Count(
        "Stream:MaxQueries", "queries", 500, 1, 100_000, "Different live queries of a tenant at once, however many watch each.");

    public static Setting<long> MaxMessageBytes { get; } = SettingTypes.Size(
        "Stream:MaxMessageBytes", 1L << 20, 1L << 10, 256L << 20, "Largest answer of one step of a live query; the newest of each is kept in memory.");

    public static Setting<TimeSpan> Heartbeat { get; } = SettingTypes.Duration(
        "Stream:Heartbeat", TimeSpan.FromSeconds(15), TimeSpan.FromMilliseconds(10), TimeSpan.FromMinutes(10),
        "The longest that a stream is silent and a poll waits, so that proxies keep their connections.");

    public static Setting<TimeSpan> SendTimeout { get; } = SettingTypes.Duration(
        "Stream:SendTimeout", TimeSpan.FromMinutes(5), TimeSpan.FromMilliseconds(100), TimeSpan.FromDays(1),
        "How long a watcher may take to read one message before its connection is closed.");

    /// <summary>All stream settings, in <c>--help</c> order.</summary>
    public static IReadOnlyList<Setting> All { get; } = [MinStep, MaxQueries, MaxMessageBytes, Heartbeat, SendTimeout];
}
