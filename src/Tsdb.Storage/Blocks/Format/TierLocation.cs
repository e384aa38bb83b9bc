namespace Tsdb.Storage.Blocks.Format;

/// <summary>Identifies the copy of a block in the storage tier.</summary>
/// <param name="Id">Its directory under <c>blocks/</c> there. Every upload has its own, and replicas share it.</param>
/// <param name="Days">The content digest of each day that has samples, ascending, without regard to masks; empty in a recovered block.</param>
internal sealed record TierLocation(BlockId Id, IReadOnlyList<DayHash> Days)
{
    /// <summary>The digest of all samples. Blocks with equal digests have the same samples, however these are encoded.</summary>
    public UInt128 Digest => DigestOf(Days);

    /// <summary>Combines the digests of days.</summary>
    public static UInt128 DigestOf(IEnumerable<DayHash> days) => days.Aggregate(UInt128.Zero, (sum, day) => sum + day.Hash);
}

/// <summary>The content digest of one day.</summary>
/// <param name="Day">UTC days since the Unix epoch.</param>
/// <param name="Hash">The sum of the hashes of its samples.</param>
/// <param name="SampleCount">The number of samples.</param>
internal readonly record struct DayHash(long Day, UInt128 Hash, long SampleCount);
