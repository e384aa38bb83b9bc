using Tsdb.Model.Errors;
using Tsdb.Storage.Wal.Format;
using Tsdb.Storage.Wal.Replay;

namespace Tsdb.Storage.Replication;

/// <summary>Decodes the records of a feed, shard by shard. Handles one feed from its start. Not thread-safe.</summary>
/// <param name="visitors">One visitor per source shard, since slots are local to a shard.</param>
internal sealed class WalDecoder(IEnumerable<IWalVisitor> visitors)
{
    private const string Origin = "the replicated WAL";

    private readonly WalRecordReplay[] _shards = [.. visitors.Select(visitor => new WalRecordReplay(visitor, new SlotSet()))];

    /// <summary>Decodes whole records and passes their content to the shard's visitor.</summary>
    /// <exception cref="CorruptionException">The records are corrupt, or refer to an undefined series.</exception>
    public void Read(int shard, ReadOnlySpan<byte> records)
    {
        for (int offset = 0; offset < records.Length;)
        {
            ReadOnlySpan<byte> rest = records[offset..];
            if (rest.Length < WalFormat.RecordHeaderBytes || !WalRecordHeader.TryRead(rest, out WalRecordHeader header) || header.TotalBytes > rest.Length)
            {
                throw new CorruptionException(Origin, offset, "the record is incomplete");
            }

            if (_shards[shard].Apply(header, rest[..header.TotalBytes], Origin, offset) is { } corruption)
            {
                throw new CorruptionException(Origin, offset, corruption);
            }

            offset += header.TotalBytes;
        }
    }
}
