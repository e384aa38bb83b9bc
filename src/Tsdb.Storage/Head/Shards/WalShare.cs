namespace Tsdb.Storage.Head.Shards;

/// <summary>The part of the size limit that one WAL generation of a shard may take. Safe for concurrent use.</summary>
/// <param name="shardCount">The number of shards, which divide the share equally.</param>
/// <param name="limitBytes">The size limit of the data directory; <see cref="long.MaxValue"/> for none.</param>
internal sealed class WalShare(int shardCount, long limitBytes)
{
    // A shard has up to 3 generations, so the WAL stays under half of the limit, which the blocks keep.
    private const int Fraction = 8;

    // These minimums keep a small limit from causing a flush for every few samples.
    private const long MinTotalBytes = 512 << 10;
    private const long MinShardBytes = 64 << 10;
    private const int MinBytesPerSeries = 64; // about 6 samples
    private const long MinBytesWithSeries = 16 << 20;

    /// <summary>The size limit, which a reload of the configuration may change.</summary>
    public long LimitBytes
    {
        get => Volatile.Read(ref field);
        set => Volatile.Write(ref field, value);
    } = limitBytes;

    public bool IsLimited => LimitBytes < long.MaxValue;

    /// <summary>The share of one shard.</summary>
    public long Bytes => Math.Max(Math.Max(LimitBytes / Fraction, MinTotalBytes) / shardCount, MinShardBytes);

    /// <summary>Returns true if a generation should end.</summary>
    /// <remarks>Each generation defines its series again, so a flush saves little of those records. They count only once they are several shares.</remarks>
    /// <param name="generationBytes">Its uncompressed records.</param>
    /// <param name="seriesBytes">The part of those that defines series.</param>
    /// <param name="seriesCount">The number of its series.</param>
    public bool IsSpent(long generationBytes, long seriesBytes, long seriesCount) => IsLimited
        && (generationBytes - seriesBytes >= Math.Max(Bytes, MinBytesPerSeries * seriesCount) || generationBytes >= Math.Max(4 * Bytes, MinBytesWithSeries));
}
