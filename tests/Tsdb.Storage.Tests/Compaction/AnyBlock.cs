using Tsdb.Model.Placement;
using Tsdb.Model.Samples;
using Tsdb.Model.Time;
using Tsdb.Storage.Blocks.Format;

namespace Tsdb.Storage.Tests.Compaction;

/// <summary>Creates block metadata without files.</summary>
internal static class AnyBlock
{
    public const long DayNs = 86_400_000_000_000;

    private static ulong _ids;

    /// <summary>Creates metadata for an inclusive time range, in fractional days since the Unix epoch.</summary>
    public static BlockMeta Of(double fromDay, double toDay, ulong maxSequence, int level = 0, long samples = 100 << 20, long bytes = 1 << 20) => new()
    {
        Id = new BlockId(Interlocked.Increment(ref _ids)),
        Tenant = TenantId.Default,
        Level = level,
        Range = new TimeRange((long)(fromDay * DayNs), (long)(toDay * DayNs)),
        MinSequence = new SequenceNumber(maxSequence),
        MaxSequence = new SequenceNumber(maxSequence),
        SeriesCount = 1,
        ChunkCount = 1,
        SampleCount = samples,
        Chunks = new FileDigest(bytes, ""),
        Index = new FileDigest(0, ""),
    };

    /// <summary>Returns the outputs of a compaction, assuming that every window has samples.</summary>
    public static IEnumerable<BlockMeta> OutputsOf(Tsdb.Storage.Compaction.CompactionJob job) => job.Windows.Select(window => job.Inputs[0] with
    {
        Id = new BlockId(Interlocked.Increment(ref _ids)),
        Level = job.Level,
        Range = window,
        MinSequence = job.Inputs.Min(input => input.MinSequence),
        MaxSequence = job.Inputs.Max(input => input.MaxSequence),
        SampleCount = job.SampleCount / job.Windows.Count,
        Chunks = new FileDigest(job.Inputs.Sum(input => input.SizeBytes) / job.Windows.Count, ""),
    });
}
