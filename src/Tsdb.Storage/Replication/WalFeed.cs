using System.Buffers;
using Tsdb.Model.Files;
using Tsdb.Storage.Files;
using Tsdb.Storage.Head.Shards;
using Tsdb.Storage.Tombstones;
using Tsdb.Storage.Wal.Format;

namespace Tsdb.Storage.Replication;

/// <summary>
/// An unbounded stream of a database's writes and deletions from a WAL position. A replica that applies it in order ends with the same samples. Not
/// thread-safe.
/// </summary>
/// <remarks>
/// The writes of one shard keep their order. A deletion is a barrier across shards: each shard's WAL has a marker for it, and the feed emits it once every
/// shard has reached a marker. A crash may leave the marker in only some shards, so the next startup appends a restart marker to all. The start position must
/// be on the same side of each marker in every shard.
/// <para>A part ends at the same sequence number in all shards, so the records of a write, and thus the fields of a row, are in one part.</para>
/// </remarks>
internal sealed class WalFeed : IDisposable
{
    private const int MaxPartBytes = 16 << 20; // half of a message between nodes; a larger write is divided
    private const int BytesPerMatcher = 32; // in a message, beside its name and value

    private readonly ShardTail[] _tails;
    private readonly TombstoneStore _tombstones;
    private readonly ArrayBufferWriter<byte> _part = new();
    private ulong _lastCompanion; // the sequence number of the last tombstone that was sent ahead of its marker

    /// <summary>Creates a feed, and retains the WAL until it is disposed.</summary>
    /// <param name="files">The file system.</param>
    /// <param name="directory">The open data directory.</param>
    /// <param name="shards">Its shards.</param>
    /// <param name="tombstones">Its deletions.</param>
    /// <param name="from">The start position in each shard.</param>
    public WalFeed(IFileSystem files, DataDirectory directory, Shard[] shards, TombstoneStore tombstones, IReadOnlyList<WalPosition> from)
    {
        ArgumentOutOfRangeException.ThrowIfNotEqual(from.Count, shards.Length, nameof(from));
        _tombstones = tombstones;
        _tails = Array.ConvertAll(shards, shard => new ShardTail(files, directory.WalOf(shard.Index), shard.LogReaders, from[shard.Index]));
    }

    /// <summary>The position of the next record in each shard.</summary>
    public WalPosition[] Positions => Array.ConvertAll(_tails, tail => tail.Position);

    /// <summary>The size of a part, which is exceeded to complete a write.</summary>
    public int PartBytes { private get; init; } = 1 << 20;

    /// <summary>Completes when there may be more to read.</summary>
    public Task WaitAsync() => Task.WhenAny(_tails.Where(tail => tail.Marker is null).Select(tail => tail.WaitAsync())); // shards at a marker wait for these

    /// <summary>Reads the next part; null at the durable end.</summary>
    /// <exception cref="WalGoneException">The WAL no longer contains the next part.</exception>
    /// <exception cref="IOException">The next deletion could not be made durable.</exception>
    public WalPart? TryRead()
    {
        while (true)
        {
            ulong limit = _tails.Min(tail => tail.SequenceAhead(PartBytes / _tails.Length));
            if (ReadThrough(limit) is [_, ..] records)
            {
                return new WalPart(records, Deletion: null, Positions);
            }

            if (limit == ulong.MaxValue)
            {
                return Array.TrueForAll(_tails, tail => tail.Marker is not null) ? SkipMarker() : null;
            }
        }
    }

    /// <inheritdoc/>
    public void Dispose() => Array.ForEach(_tails, tail => tail.Dispose());

    // Reads all shards into one part, so that a write that spans shards needs one acknowledgment.
    private ShardRecords[] ReadThrough(ulong sequence)
    {
        _part.ResetWrittenCount();
        var runs = new List<(int Shard, Range Bytes)>(_tails.Length);
        foreach ((int shard, ShardTail tail) in _tails.Index())
        {
            int start = _part.WrittenCount;
            while (_part.WrittenCount < MaxPartBytes && tail.Read(sequence) is { IsEmpty: false } read)
            {
                _part.Write(read.Span);
            }

            if (_part.WrittenCount > start)
            {
                runs.Add((shard, start.._part.WrittenCount));
            }
        }

        return [.. runs.Select(run => new ShardRecords(run.Shard, _part.WrittenMemory[run.Bytes]))];
    }

    private WalPart? SkipMarker()
    {
        ulong sequence = _tails.Min(tail => tail.Marker!.Value);
        ShardTail[] marked = Array.FindAll(_tails, tail => tail.Marker == sequence);
        if (marked[0].IsRestart)
        {
            Array.ForEach(marked, tail => tail.SkipMarker());
            return TryRead();
        }

        Tombstone deletion = _tombstones.All.FirstOrDefault(tombstone => tombstone.Sequence.Value == sequence)
            ?? throw new WalGoneException($"the tombstone of deletion {sequence} no longer exists");
        Tombstone[] companions = sequence <= _lastCompanion ? [] : CompanionsOf(deletion);
        _tombstones.Record(); // durable before it is replicated, so that a crash cannot undo it on this node alone
        Array.ForEach(marked, tail => tail.SkipMarker());
        if (sequence <= _lastCompanion)
        {
            return new WalPart([], deletion, Positions) { IsRepeated = true };
        }

        _lastCompanion = sequence + (ulong)companions.Length;
        return new WalPart([], deletion, Positions) { Companions = companions };
    }

    // The tombstones of one deletion have consecutive numbers, so no write is between them. The markers of the later ones may not be durable yet.
    private Tombstone[] CompanionsOf(Tombstone first)
    {
        long sizeBytes = 0;
        return
        [
            .. Tombstone.After(_tombstones.All, first.Sequence).TakeWhile((next, index) =>
                next.Sequence.Value == first.Sequence.Value + (ulong)index + 1 && next.Range == first.Range && Equals(next.Shards, first.Shards)
                && (sizeBytes += next.Matchers.Sum(matcher => matcher.NameUtf8.Length + matcher.ValueUtf8.Length + BytesPerMatcher)) <= MaxPartBytes),
        ];
    }
}
