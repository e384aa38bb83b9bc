using Tsdb.Storage.Blocks;
using Tsdb.Storage.Blocks.Reading;

namespace Tsdb.Storage.Compaction;

/// <summary>
/// Releases the column decoding tables of idle blocks, up to 1.3 MB each, which one long-range query would otherwise leave allocated. Not thread-safe.
/// </summary>
/// <param name="blocks">The blocks; only the caller removes any.</param>
/// <param name="time">The clock.</param>
internal sealed class IdleDecoders(BlockSet blocks, TimeProvider time)
{
    private static readonly TimeSpan Interval = TimeSpan.FromMinutes(5); // longer than a typical dashboard refresh interval

    private long _released = time.GetTimestamp();

    /// <summary>Releases the tables that were unused for a full interval. Runs at most once per interval.</summary>
    public void Release()
    {
        if (time.GetElapsedTime(_released) < Interval)
        {
            return;
        }

        _released = time.GetTimestamp();
        foreach (Block block in blocks.All)
        {
            block.ReleaseIdleDecoders();
        }
    }
}
