using System.Buffers;
using System.Numerics;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using System.Runtime.Intrinsics;
using Tsdb.Model.Errors;
using Tsdb.Model.Reading;
using Tsdb.Model.Time;

namespace Tsdb.Storage.Chunks.Reading;

/// <summary>The chunks of one series with the same rank. They do not overlap, so they read as one ascending column. Reusable; not thread-safe.</summary>
internal sealed class ChunkLayer(RecentTimestamps? recent) : IDisposable
{
    private readonly List<ChunkSlice> _chunks = [];
    private long[] _timestampsNs = [];
    private double[] _values = [];
    private ISharedColumns? _columns; // with _column, identifies the decoded timestamps; null if none
    private (int Number, int Count, TimeRange Range) _column;
    private (int Position, int End) _columnCut; // the indexes that fall within that range
    private TimeRange _range;
    private SampleEnds? _ends; // set if only these samples of the only chunk are read
    private int _chunk; // the chunk to open next
    private int _position;
    private int _end;

    /// <summary>The layer's precedence at equal timestamps: the higher rank wins.</summary>
    public long Rank { get; private set; }

    /// <summary>A lower bound of the timestamps. The layer must not be empty.</summary>
    public long MinTimeNs => _chunks[0].MinTimeNs;

    /// <summary>An upper bound of the timestamps. The layer must not be empty.</summary>
    public long MaxTimeNs => _chunks[^1].MaxTimeNs;

    /// <summary>Identifies the last decoded timestamps, before any is consumed. Equal ids and counts imply equal timestamps; 0 means unknown.</summary>
    public ulong TimestampColumnId { get; private set; }

    /// <summary>The samples decoded and not yet taken.</summary>
    public int Pending => _end - _position;

    /// <summary>The timestamps decoded and not yet taken.</summary>
    public ReadOnlySpan<long> TimestampsNs => _timestampsNs.AsSpan(_position, Pending);

    /// <summary>The values decoded and not yet taken.</summary>
    public ReadOnlySpan<double> Values => _values.AsSpan(_position, Pending);

    /// <summary>True when nothing of the layer is decoded and pending, and there is another chunk, of which no end is dropped.</summary>
    public bool IsBeforeChunk => Pending == 0 && _chunk < _chunks.Count && _ends is null;

    /// <summary>The chunk to open next, if there is one.</summary>
    public ref readonly ChunkSlice NextChunk => ref CollectionsMarshal.AsSpan(_chunks)[_chunk];

    /// <summary>True if the range contains all of <see cref="NextChunk"/>.</summary>
    public bool IsNextInRange => NextChunk.MinTimeNs >= _range.MinTimeNs && NextChunk.MaxTimeNs <= _range.MaxTimeNs;

    /// <summary>Empties the layer for another rank.</summary>
    public void Reset(long rank, TimeRange range)
    {
        Rank = rank;
        _range = range;
        _ends = null;
        _chunks.Clear();
        _chunk = 0;
        _position = 0;
        _end = 0;
    }

    /// <summary>Adds a chunk; chunks come in time order.</summary>
    public void Add(in ChunkSlice chunk) => _chunks.Add(chunk);

    /// <summary>Appends the chunks of a layer that starts after this one ends.</summary>
    public void Add(ChunkLayer later) => _chunks.AddRange(later._chunks);

    /// <summary>Reads only the samples at one end of the range, if all are in one unmasked chunk.</summary>
    public void KeepEnds(SampleEnds ends) => _ends = _chunks is [{ Hidden: null } only] && only.Count > ends.Count ? ends : null;

    /// <summary>Skips the next chunk, which the caller decodes itself.</summary>
    public void SkipChunk() => _chunk++;

    /// <summary>Decodes only the timestamps of the next chunk, which must be sealed and unmasked.</summary>
    /// <returns>The index of the first pending sample in the chunk.</returns>
    public int OpenTimestamps()
    {
        Open(CollectionsMarshal.AsSpan(_chunks)[_chunk++]);
        return _position;
    }

    /// <summary>Decodes the values that <see cref="OpenTimestamps"/> has left out.</summary>
    /// <exception cref="CorruptionException">The chunk is corrupt.</exception>
    public void DecodePendingValues()
    {
        ref readonly ChunkSlice chunk = ref CollectionsMarshal.AsSpan(_chunks)[_chunk - 1];
        if (Pending > 0 && !chunk.Sealed!.TryDecodeValues(chunk, _position, _end, _values.AsSpan(0, chunk.Count)))
        {
            throw Corruption(chunk);
        }

        chunk.Confirm();
    }

    /// <summary>Consumes pending samples.</summary>
    public void Take(int count) => _position += count;

    /// <summary>Moves pending samples into two spans of equal length, and returns the count.</summary>
    public int Take(Span<long> timestampsNs, Span<double> values)
    {
        int count = Math.Min(Pending, timestampsNs.Length);
        TimestampsNs[..count].CopyTo(timestampsNs);
        Values[..count].CopyTo(values);
        _position += count;
        return count;
    }

    /// <summary>Like the other overload, but only for samples before a bound. May overwrite the spans beyond the returned count.</summary>
    /// <remarks>Copies and compares 4 samples at a time; there are usually at most 10.</remarks>
    public int TakeBefore(long boundNs, Span<long> timestampsNs, Span<double> values)
    {
        ReadOnlySpan<long> pendingNs = TimestampsNs[..Math.Min(Pending, timestampsNs.Length)];
        ReadOnlySpan<double> pending = Values[..pendingNs.Length];
        timestampsNs = timestampsNs[..pendingNs.Length];
        values = values[..pendingNs.Length];
        int count = 0;
        for (var bound = Vector256.Create(boundNs); count <= pendingNs.Length - Vector256<long>.Count; count += Vector256<long>.Count)
        {
            var fourNs = Vector256.Create(pendingNs[count..]);
            fourNs.CopyTo(timestampsNs[count..]);
            Vector256.Create(pending[count..]).CopyTo(values[count..]);
            int before = BitOperations.TrailingZeroCount(~Vector256.LessThan(fourNs, bound).ExtractMostSignificantBits());
            if (before < Vector256<long>.Count)
            {
                count += before;
                _position += count;
                return count;
            }
        }

        while (count < pendingNs.Length && pendingNs[count] < boundNs)
        {
            timestampsNs[count] = pendingNs[count];
            values[count] = pending[count];
            count++;
        }

        _position += count;
        return count;
    }

    /// <summary>Gets a lower bound of the next timestamp without decoding; returns false at the end.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public bool TryPeek(out long nextNs)
    {
        if (_position < _end)
        {
            nextNs = _timestampsNs[_position];
            return true;
        }

        bool hasChunk = _chunk < _chunks.Count;
        nextNs = hasChunk ? _chunks[_chunk].MinTimeNs : 0;
        return hasChunk;
    }

    /// <summary>Decodes chunks until samples of the range are pending; false when the layer has no more.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public bool TryFill() => Pending > 0 || TryDecodeNext();

    private bool TryDecodeNext()
    {
        while (Pending == 0)
        {
            if (_chunk == _chunks.Count)
            {
                return false;
            }

            Decode(_chunks[_chunk++]);
        }

        return true;
    }

    /// <summary>Decodes a whole unmasked chunk. Skips the timestamps if the caller has them and the encoding allows it.</summary>
    /// <exception cref="CorruptionException">The chunk is corrupt.</exception>
    public static void Decode(in ChunkSlice chunk, Span<long> timestampsNs, Span<double> values, bool hasTimestamps = false)
    {
        bool isDecoded = hasTimestamps && chunk.Sealed is { } columns
            ? columns.TryDecodeValues(chunk, 0, chunk.Count, values[..chunk.Count])
            : chunk.TryDecode(timestampsNs, values);
        if (!isDecoded)
        {
            throw Corruption(chunk);
        }

        chunk.Confirm();
    }

    /// <summary>Returns the layer's buffers.</summary>
    public void Dispose()
    {
        if (_values.Length > 0)
        {
            ArrayPool<long>.Shared.Return(_timestampsNs);
            ArrayPool<double>.Shared.Return(_values);
        }

        _timestampsNs = [];
        _values = [];
        _columns = null;
        _position = _end = 0;
    }

    private void Decode(in ChunkSlice chunk)
    {
        if (_ends is { Count: 1 } end && chunk.Summary is { } summary && _range.Contains(end.FromEnd ? chunk.MaxTimeNs : chunk.MinTimeNs))
        {
            EnsureCapacity(1);
            (_timestampsNs[0], _values[0]) = end.FromEnd ? (chunk.MaxTimeNs, summary.Last) : (chunk.MinTimeNs, summary.First);
            (_columns, TimestampColumnId, _position, _end) = (null, 0, 0, 1);
        }
        else if (chunk.Sealed is not null)
        {
            Open(chunk);
            CutToEnds();
            DecodePendingValues();
        }
        else
        {
            EnsureCapacity(chunk.Count);
            TimestampColumnId = 0;
            _columns = null;
            Decode(chunk, _timestampsNs.AsSpan(0, chunk.Count), _values.AsSpan(0, chunk.Count));
            (_position, _end) = Cut(_timestampsNs.AsSpan(0, chunk.Count));
            CutToEnds();
        }

        RemoveHidden(chunk.Hidden);
    }

    private void CutToEnds()
    {
        if (_ends is { } ends && Pending > ends.Count)
        {
            (_position, _end) = ends.FromEnd ? (_end - ends.Count, _end) : (_position, _position + ends.Count);
            TimestampColumnId = 0;
        }
    }

    private void EnsureCapacity(int count)
    {
        if (_values.Length < count)
        {
            Dispose();
            _timestampsNs = ArrayPool<long>.Shared.Rent(count);
            _values = ArrayPool<double>.Shared.Rent(count);
        }
    }

    private void RemoveHidden(HiddenTimes? hidden)
    {
        if (hidden is not null)
        {
            _columns = null; // the timestamps are no longer the column's
            _end = _position + hidden.RemoveFrom(_timestampsNs.AsSpan(_position, Pending), _values.AsSpan(_position, Pending));
        }
    }

    // Series with shared timestamps are adjacent, so the decoded and trimmed timestamps can often be reused.
    private void Open(in ChunkSlice chunk)
    {
        EnsureCapacity(chunk.Count);
        if (_columns != chunk.Sealed || _column != (chunk.TimestampColumn, chunk.Count, _range))
        {
            _columns = null;
            Span<long> timestampsNs = _timestampsNs.AsSpan(0, chunk.Count);
            chunk.DecodeTimestamps(timestampsNs, recent);
            (_columns, _column, _columnCut) = (chunk.Sealed, (chunk.TimestampColumn, chunk.Count, _range), Cut(timestampsNs));
        }

        (_position, _end) = _columnCut;
        TimestampColumnId = chunk is { Hidden: null, TimestampColumnId: > 0 } ? IdOfPart(chunk) : 0;
    }

    private (int Position, int End) Cut(ReadOnlySpan<long> timestampsNs)
    {
        int position = LowerBound(timestampsNs, _range.MinTimeNs);
        return (position, _range.MaxTimeNs == long.MaxValue ? timestampsNs.Length : Math.Max(position, LowerBound(timestampsNs, _range.MaxTimeNs + 1)));
    }

    // Each subrange of a column gets a distinct id; the full column keeps its own.
    private ulong IdOfPart(in ChunkSlice chunk) =>
        Math.Max(1, chunk.TimestampColumnId + ((ulong)_position * 0x9E37_79B9_7F4A_7C15) + ((ulong)(chunk.Count - _end) * 0xC2B2_AE3D_27D4_EB4F));

    /// <summary>Creates the error for a chunk that does not decode.</summary>
    public static CorruptionException Corruption(in ChunkSlice chunk) =>
        new($"{chunk.Codec} chunk", 0, $"its {chunk.LengthBytes} bytes do not decode to {chunk.Count} samples");

    /// <summary>Returns the number of ascending timestamps that are less than a bound.</summary>
    public static int LowerBound(ReadOnlySpan<long> timestampsNs, long boundNs)
    {
        // Branchless: each host is scraped at other times, so the comparisons are unpredictable.
        int low = 0;
        for (int length = timestampsNs.Length; length > 0; length >>= 1)
        {
            low += (length - (length >> 1)) & -(timestampsNs[low + (length >> 1)] < boundNs ? 1 : 0);
        }

        return low;
    }
}
