using System.IO.Hashing;
using System.Runtime.InteropServices;

namespace Tsdb.Storage.Blocks.Columns;

/// <summary>A distinct column of timestamps: the series of one scrape, or of one line, share theirs.</summary>
/// <param name="Id">Identifies equal columns within and across blocks: the hash of the timestamps, never 0.</param>
/// <param name="MinTimeNs">The first timestamp.</param>
/// <param name="MaxTimeNs">The last timestamp.</param>
/// <param name="Count">The number of timestamps.</param>
internal readonly record struct TimestampColumn(ulong Id, long MinTimeNs, long MaxTimeNs, int Count)
{
    /// <summary>The maximum number of samples per chunk, limited because queries decode whole chunks. Part of the file formats.</summary>
    public const int MaxCount = 1 << 20;

    /// <summary>Describes ascending timestamps, at least one.</summary>
    public static TimestampColumn Of(ReadOnlySpan<long> timestampsNs)
    {
        ulong hash = XxHash3.HashToUInt64(MemoryMarshal.AsBytes(timestampsNs)); // little-endian, like every machine .NET runs this on
        return new TimestampColumn(hash == 0 ? 1 : hash, timestampsNs[0], timestampsNs[^1], timestampsNs.Length);
    }
}
