using System.Runtime.InteropServices;
using Tsdb.Codecs;
using Tsdb.Model.Time;
using Tsdb.Storage.Chunks;
using Tsdb.Storage.Chunks.Reading;
using Tsdb.Storage.Head.Memtable;

namespace Tsdb.Storage.Head.Checkpoints;

/// <summary>Collects the chunks of one series at a time in checkpoint order. Not thread-safe; dispose it to return the buffers.</summary>
/// <remarks>
/// Chunks are restored unchanged, lane by lane. If a series had deletions, its remaining samples are merged and re-encoded into the first lane: lanes depend on
/// each other, and a lane that lost its newest samples would accept samples older than those in another lane. A lane's last chunk stays open, and
/// a restored open chunk must lie within one time window, so that of a sparse series is re-encoded too.
/// </remarks>
/// <param name="memtable">The memtable, held by the caller.</param>
internal sealed unsafe class CheckpointChunks(ShardMemtable memtable) : IDisposable
{
    private readonly List<ChunkSlice> _gathered = [];
    private readonly List<ChunkSlice> _ordered = [];
    private readonly List<ChunkSlice> _open = [];
    private readonly MergedColumnReader _reader = new();
    private readonly List<nint> _copies = []; // buffers for re-encoded chunks; reused across series
    private ChunkEncoder? _encoder; // created lazily
    private int _copiesUsed;
    private long _copyRank;

    /// <summary>The chunks of a series in order of rank, and each rank's oldest first; valid until the next call.</summary>
    public List<ChunkSlice> Of(uint slot)
    {
        _gathered.Clear();
        _ordered.Clear();
        _copiesUsed = 0;
        memtable.CollectChunks(slot, TimeRange.All, rank: 0, _gathered);
        if (memtable.HasDeleted(slot))
        {
            AddEncoded(_gathered, rank: 0);
        }
        else if (_gathered is [var only] && !CrossesWindow(only))
        {
            return _gathered;
        }
        else
        {
            Order();
        }

        return _ordered;
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        _reader.Dispose();
        _encoder?.Dispose();
        _copies.ForEach(copy => NativeMemory.Free((void*)copy));
        _copies.Clear();
    }

    private static bool CrossesWindow(in ChunkSlice chunk) => chunk.Codec == ChunkCodec.Gorilla && chunk.MaxTimeNs > TimeWindow.EndOf(chunk.MinTimeNs);

    // Leaves are interleaved with the chunks of the first lane, but a memtable is restored rank by rank.
    private void Order()
    {
        for (int rank = 0; rank < ShardMemtable.RankCount; rank++)
        {
            int first = _ordered.Count;
            foreach (ChunkSlice chunk in _gathered)
            {
                if (chunk.Rank == rank)
                {
                    _ordered.Add(chunk);
                }
            }

            if (_ordered.Count > first && CrossesWindow(_ordered[^1]))
            {
                _open.Clear();
                _open.Add(_ordered[^1]);
                _ordered.RemoveAt(_ordered.Count - 1);
                AddEncoded(_open, rank);
            }
        }
    }

    private void AddEncoded(List<ChunkSlice> chunks, long rank)
    {
        _encoder ??= new ChunkEncoder(ChunkAppender.MaxSamples, PieceAllocator.LargestBytes / sizeof(ulong), AddCopy);
        _copyRank = rank;
        _reader.Reset(chunks, TimeRange.All);
        _encoder.Encode(_reader);
    }

    private void AddCopy(in ChunkSlice chunk)
    {
        if (_copies.Count == _copiesUsed)
        {
            _copies.Add((nint)NativeMemory.Alloc(PieceAllocator.LargestBytes));
        }

        byte* copy = (byte*)_copies[_copiesUsed++];
        chunk.Bytes.CopyTo(new Span<byte>(copy, PieceAllocator.LargestBytes));
        _ordered.Add(chunk with { Data = copy, Rank = _copyRank });
    }
}
