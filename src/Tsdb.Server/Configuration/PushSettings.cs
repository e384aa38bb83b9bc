using Tsdb.Embedded.Configuration;

namespace Tsdb.Server.Configuration;

/// <summary>The <see cref="Settings"/> of the Pushgateway API.</summary>
internal static class PushSettings
{
    // The maximum keeps the stored state of a group younger than the shortest retention, 1 h.
    public static Setting<TimeSpan> Interval { get; } = SettingTypes.Duration(
        "Push:Interval", TimeSpan.FromMinutes(1), TimeSpan.FromMilliseconds(100), TimeSpan.FromMinutes(30),
        "How often pushed groups are appended again. A group is appended until it is deleted. Keep this below `Query:LookbackDelta`.");

    public static Setting<long> MaxBytes { get; } = SettingTypes.Size(
        "Push:MaxBytes", 64L << 20, 16L << 10, 16L << 30,
        "Maximum memory of all pushed groups. A series takes about 300 bytes. A tenant other than `default` may use 1/4.");

    /// <summary>All push settings, in <c>--help</c> order.</summary>
    public static IReadOnlyList<Setting> All { get; } = [Interval, MaxBytes];
}
