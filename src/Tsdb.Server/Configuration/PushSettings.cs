namespace Tsdb.Server.Configuration;

/// <summary>The <see cref="Settings"/> of the Pushgateway API.</summary>
internal static class PushSettings
{
    /// <summary>How often pushed groups are appended again. The maximum keeps their stored state younger than the shortest retention, 1 h.</summary>
    public static Setting<TimeSpan> Interval { get; } = SettingTypes.Duration(
        "Push:Interval", TimeSpan.FromMinutes(1), TimeSpan.FromMilliseconds(100), TimeSpan.FromMinutes(30),
        "How often the metrics pushed to /metrics/job/… are appended again until their group is deleted. Keep it below Query:LookbackDelta.");

    /// <summary>The memory of all pushed groups.</summary>
    public static Setting<long> MaxBytes { get; } = SettingTypes.Size(
        "Push:MaxBytes", 64L << 20, 16L << 10, 16L << 30,
        "Memory for all pushed groups, about 300 bytes per series. A tenant other than the default one may use a quarter.");

    /// <summary>All push settings, in <c>--help</c> order.</summary>
    public static IReadOnlyList<Setting> All { get; } = [Interval, MaxBytes];
}
