using Tsdb.Model.Files;
using Tsdb.Storage.Files;
using Tsdb.Storage.Head.Shards;
using Tsdb.Storage.Tombstones;
using Tsdb.Storage.Wal.Format;

namespace Tsdb.Storage.Replication;

/// <summary>
/// What is written to a database and deleted from it, from a place on and without end, for another that follows it: applied in this order, it gives the same
/// samples. Not thread-safe.
/// </summary>
/// <remarks>
/// Writes of one shard come in their order. A deletion comes after every write before it, of any shard, and before every write after it: each shard's log
/// marks its place, and the feed waits there until it has reached the mark of all. A crash may have kept it in some logs only: a start after it marks all.
/// </remarks>
internal sealed class WalFeed : IDisposable
{
    private const int PartBytes = 1 << 20; // a part is closed when it has as many, and each shard adds no more

    private readonly ShardTail[] _tails;
    private readonly TombstoneStore _tombstones;
    private int _first; // the shard that the next part begins with

    /// <summary>Begins to read; the logs are kept from here on until this is disposed.</summary>
    /// <param name="files">The disk.</param>
    /// <param name="folder">The open data folder.</param>
    /// <param name="shards">Its shards.</param>
    /// <param name="tombstones">Its deletions.</param>
    /// <param name="from">The first record wanted of each shard.</param>
    public WalFeed(IFileSystem files, DataFolder folder, Shard[] shards, TombstoneStore tombstones, IReadOnlyList<LogPlace> from)
    {
        ArgumentOutOfRangeException.ThrowIfNotEqual(from.Count, shards.Length, nameof(from));
        _tombstones = tombstones;
        _tails = Array.ConvertAll(shards, shard => new ShardTail(files, folder.WalOf(shard.Index), shard.LogReaders, from[shard.Index]));
    }

    /// <summary>Of each shard, the next record to read.</summary>
    public LogPlace[] Places => Array.ConvertAll(_tails, tail => tail.Place);

    /// <summary>Completes when there may be more to read.</summary>
    public Task WaitAsync() => Task.WhenAny(_tails.Where(tail => tail.Mark is null).Select(tail => tail.WaitAsync())); // the others wait for these

    /// <summary>Reads the next part; null when there is none on disk.</summary>
    /// <exception cref="WalGoneException">The log does not have what comes next any more.</exception>
    /// <exception cref="IOException">The disk refuses to record a deletion that comes next.</exception>
    public WalPart? TryRead()
    {
        // What was written together is read together: who waits for it waits once.
        var records = new List<ShardRecords>(_tails.Length);
        int length = 0;
        for (int i = 0; i < _tails.Length && length < PartBytes; i++)
        {
            int shard = _first;
            _first = (_first + 1) % _tails.Length;
            ReadOnlyMemory<byte> read = _tails[shard].Read();
            if (!read.IsEmpty)
            {
                records.Add(new ShardRecords(shard, read));
                length += read.Length;
            }
        }

        return records.Count > 0
            ? new WalPart(records, Deletion: null, Places)
            : Array.TrueForAll(_tails, tail => tail.Mark is not null) ? PassMark() : null;
    }

    /// <inheritdoc/>
    public void Dispose() => Array.ForEach(_tails, tail => tail.Dispose());

    private WalPart? PassMark()
    {
        ulong sequence = _tails.Min(tail => tail.Mark!.Value);
        ShardTail[] marked = Array.FindAll(_tails, tail => tail.Mark == sequence);
        if (marked[0].IsStart)
        {
            Array.ForEach(marked, tail => tail.PassMark());
            return TryRead();
        }

        Tombstone deletion = _tombstones.All.FirstOrDefault(tombstone => tombstone.Sequence.Value == sequence)
            ?? throw new WalGoneException($"deletion {sequence} is forgotten, as nothing here needs it any more");
        _tombstones.Record(); // before others have it, so that no crash brings the samples back here alone
        Array.ForEach(marked, tail => tail.PassMark());
        return new WalPart([], deletion, Places);
    }
}
