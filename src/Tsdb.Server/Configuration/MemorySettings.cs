namespace Tsdb.Server.Configuration;

/// <summary>The <see cref="Settings"/> that keep writes from exhausting memory.</summary>
internal static class MemorySettings
{
    /// <summary>The budget of all request bodies.</summary>
    public static Setting<long> MaxTotalRequestBytes { get; } = SettingTypes.Size(
        "Http:MaxTotalRequestBytes", ShareOfMemory(8), 1L << 20, 1L << 40,
        "Memory for the decoded bodies of all requests in flight; beyond it a request gets 503. The default is an eighth of the memory.");

    /// <summary>The heap size at which new series are rejected.</summary>
    public static Setting<long> NewSeriesHeapLimit { get; } = SettingTypes.Size(
        "Storage:NewSeriesHeapLimit", ShareOfMemory(2), 1L << 20, 1L << 44,
        "Size of the managed heap above which a write that creates a series gets 503, until idle series are evicted. The default is half of the memory.");

    /// <summary>All memory settings, in <c>--help</c> order.</summary>
    public static IReadOnlyList<Setting> All { get; } = [MaxTotalRequestBytes, NewSeriesHeapLimit];

    /// <summary>A fraction of the memory, or of the container's limit, in whole MiB and at least 64 MiB.</summary>
    public static long ShareOfMemory(int divisor) => Math.Max(64L << 20, GC.GetGCMemoryInfo().TotalAvailableMemoryBytes / divisor >> 20 << 20);
}
