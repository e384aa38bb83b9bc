using Tsdb.Model.Placement;

namespace Tsdb.Ingest.SeriesKeys;

/// <summary>The handles that a cache holds for keys without a series in the engine. They must not get into a batch.</summary>
internal static class NoSeries
{
    private const ushort Shard = ushort.MaxValue;

    /// <summary>Relabeling drops the series.</summary>
    public static SeriesHandle Dropped => new(Shard, new SeriesRef(0));

    /// <summary>The series is from an HA replica, and none of its samples has been kept yet.</summary>
    public static SeriesHandle Unresolved => new(Shard, new SeriesRef(1));

    /// <summary>Returns true for the handles of the engine.</summary>
    public static bool IsStored(this SeriesHandle handle) => handle.Shard != Shard;

    /// <summary>Returns true if all handles are the engine's.</summary>
    public static bool AreStored(ReadOnlySpan<SeriesHandle> handles)
    {
        foreach (SeriesHandle handle in handles)
        {
            if (!handle.IsStored())
            {
                return false;
            }
        }

        return true;
    }
}
