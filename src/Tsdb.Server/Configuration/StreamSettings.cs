namespace Tsdb.Server.Configuration;

/// <summary>Those of the <see cref="Settings"/> that limit live queries.</summary>
internal static class StreamSettings
{
    /// <summary>The shortest step.</summary>
    public static Setting<TimeSpan> MinStep { get; } = SettingTypes.Duration(
        "Stream:MinStep", TimeSpan.FromMilliseconds(100), TimeSpan.FromMilliseconds(10), TimeSpan.FromHours(1), "The shortest step of a live query.");

    /// <summary>Different queries watched at once.</summary>
    public static Setting<long> MaxQueries { get; } = SettingTypes.Count(
        "Stream:MaxQueries", "queries", 500, 1, 100_000, "Different live queries of a tenant at once, however many watch each.");

    /// <summary>Bytes of one answer.</summary>
    public static Setting<long> MaxMessageBytes { get; } = SettingTypes.Size(
        "Stream:MaxMessageBytes", 1L << 20, 1L << 10, 256L << 20, "Largest answer of one step of a live query; the newest of each is kept in memory.");

    /// <summary>The longest silence.</summary>
    public static Setting<TimeSpan> Heartbeat { get; } = SettingTypes.Duration(
        "Stream:Heartbeat", TimeSpan.FromSeconds(15), TimeSpan.FromMilliseconds(10), TimeSpan.FromMinutes(10),
        "The longest that a stream is silent and a poll waits, so that proxies keep their connections.");

    /// <summary>How long a watcher may not read.</summary>
    public static Setting<TimeSpan> SendTimeout { get; } = SettingTypes.Duration(
        "Stream:SendTimeout", TimeSpan.FromMinutes(5), TimeSpan.FromMilliseconds(100), TimeSpan.FromDays(1),
        "How long a watcher may take to read one message before its connection is closed.");

    /// <summary>All of them, in the order of the help.</summary>
    public static IReadOnlyList<Setting> All { get; } = [MinStep, MaxQueries, MaxMessageBytes, Heartbeat, SendTimeout];
}
