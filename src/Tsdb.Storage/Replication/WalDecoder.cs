using Tsdb.Model.Errors;
using Tsdb.Storage.Wal.Format;
using Tsdb.Storage.Wal.Replay;

namespace Tsdb.Storage.Replication;

/// <summary>Hands over what is in the records of a feed, shard by shard. For one feed from its beginning; used by one thread.</summary>
/// <param name="visitors">Take the content, one for each shard of the database that is read: a slot means another series in each.</param>
internal sealed class WalDecoder(IEnumerable<IWalVisitor> visitors)
{
    private const string Origin = "the log of the other server";

    private readonly WalRecordReplay[] _shards = [.. visitors.Select(visitor => new WalRecordReplay(visitor, new SlotSet()))];

    /// <summary>Hands over the content of whole records.</summary>
    /// <exception cref="CorruptionException">They are no records, or of series that none named.</exception>
    public void Read(int shard, ReadOnlySpan<byte> records)
    {
        for (int offset = 0; offset < records.Length;)
        {
            ReadOnlySpan<byte> rest = records[offset..];
            if (rest.Length < WalFormat.RecordHeaderBytes || !WalRecordHeader.TryRead(rest, out WalRecordHeader header) || header.TotalBytes > rest.Length)
            {
                throw new CorruptionException(Origin, offset, "there is no whole record");
            }

            if (_shards[shard].Apply(header, rest[..header.TotalBytes], Origin, offset) is { } damage)
            {
                throw new CorruptionException(Origin, offset, damage);
            }

            offset += header.TotalBytes;
        }
    }
}
