using Tsdb.Model.Placement;

namespace Tsdb.Embedded.Configuration;

/// <summary>The settings that keep writes from exhausting memory.</summary>
internal static class MemorySettings
{
    public static Setting<long> MaxTotalRequestBytes { get; } = SettingTypes.Size(
        "Http:MaxTotalRequestBytes", MemoryBudget.Server.RequestBytes, 1L << 20, 1L << 40,
        "Maximum memory of all request bodies in flight. Bodies count at their decoded size. Further requests get 503.") with
    {
        DefaultRule = "1/8 of memory",
    };

    public static Setting<long> NewSeriesHeapLimit { get; } = SettingTypes.Size(
        "Storage:NewSeriesHeapLimit", MemoryBudget.Server.NewSeriesHeapBytes, 1L << 20, 1L << 44,
        "Managed heap size above which new series are rejected. Writes that create series get 503 until idle series are evicted.") with
    {
        DefaultRule = "1/2 of memory",
    };
}
