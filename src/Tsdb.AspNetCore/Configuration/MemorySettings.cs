namespace Tsdb.AspNetCore.Configuration;

/// <summary>The settings that keep writes from exhausting memory.</summary>
internal static class MemorySettings
{
    public static Setting<long> MaxTotalRequestBytes { get; } = SettingTypes.Size(
        "Http:MaxTotalRequestBytes", ShareOfMemory(8), 1L << 20, 1L << 40,
        "Maximum memory of all request bodies in flight. Bodies count at their decoded size. Further requests get 503.") with
    {
        DefaultRule = "1/8 of memory",
    };

    public static Setting<long> NewSeriesHeapLimit { get; } = SettingTypes.Size(
        "Storage:NewSeriesHeapLimit", ShareOfMemory(2), 1L << 20, 1L << 44,
        "Managed heap size above which new series are rejected. Writes that create series get 503 until idle series are evicted.") with
    {
        DefaultRule = "1/2 of memory",
    };

    /// <summary>A fraction of the memory, or of the container's limit, in whole MiB and at least 64 MiB.</summary>
    public static long ShareOfMemory(int divisor) => Math.Max(64L << 20, GC.GetGCMemoryInfo().TotalAvailableMemoryBytes / divisor >> 20 << 20);
}
