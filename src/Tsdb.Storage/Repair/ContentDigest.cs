using System.Runtime.InteropServices;
using Tsdb.Model.Placement;
using Tsdb.Model.Time;
using Tsdb.Storage.Blocks.Format;
using Tsdb.Storage.State;

namespace Tsdb.Storage.Repair;

/// <summary>
/// A hash tree of root, UTC day and virtual shard over the visible samples of a time range. Every node is the sum, modulo 2^128, of the hashes of its samples,
/// so it does not depend on their order or on how they are stored.
/// </summary>
internal sealed class ContentDigest
{
    private const long DayNs = 86_400 * Timestamps.NsPerSecond;

    /// <summary>The hash and the sample count of each day that has samples, keyed by days since the Unix epoch.</summary>
    public Dictionary<long, (UInt128 Hash, long SampleCount)> Days { get; } = [];

    /// <summary>The hash of each virtual shard over the whole range: the leaves, if the range is within one day.</summary>
    public UInt128[] Shards { get; } = new UInt128[VirtualShard.Count];

    /// <summary>The retention boundaries on this node. Replicas differ there because their clocks and blocks differ.</summary>
    public List<TimeRange> RetentionEdges { get; } = [];

    /// <summary>The hash of each kind of state; null if they are unknown.</summary>
    public Dictionary<StateKind, UInt128>? State { get; set; }

    /// <summary>The hash of all samples.</summary>
    public UInt128 Root => Days.Values.Aggregate(UInt128.Zero, (sum, day) => sum + day.Hash);

    /// <summary>Returns the day of a timestamp, in days since the Unix epoch.</summary>
    public static long DayOf(long timestampNs) => (timestampNs / DayNs) - (timestampNs % DayNs < 0 ? 1 : 0);

    /// <summary>Returns the time range of a day.</summary>
    public static TimeRange RangeOf(long day) => new(long.CreateSaturating((Int128)day * DayNs), long.CreateSaturating((((Int128)day + 1) * DayNs) - 1));

    /// <summary>Adds samples whose virtual shards are unknown.</summary>
    public void Add(DayHash samples)
    {
        (UInt128 hash, long sampleCount) = Days.GetValueOrDefault(samples.Day);
        Days[samples.Day] = (hash + samples.Hash, sampleCount + samples.SampleCount);
    }

    /// <summary>Adds the hash of a sample.</summary>
    public void Add(VirtualShard shard, long timestampNs, UInt128 hash)
    {
        ref (UInt128 Hash, long SampleCount) day = ref CollectionsMarshal.GetValueRefOrAddDefault(Days, DayOf(timestampNs), out _);
        day = (day.Hash + hash, day.SampleCount + 1);
        Shards[shard.Value] += hash;
    }
}
