using System.Runtime.InteropServices;
using Tsdb.Codecs.Opaque;
using Tsdb.Model.Reading;
using Tsdb.Storage.Blocks.Columns;
using Tsdb.Storage.Chunks;

namespace Tsdb.Storage.Blocks.Packs;

/// <summary>Presents a frame as the chunks of its series. The first of them to be read decodes the values of all. Safe for concurrent use.</summary>
/// <remarks>The number of a chunk's timestamp column is the index of its first value in the frame.</remarks>
internal sealed class PackedFrame : IPackedChunks
{
    private readonly ChunkEntry _whole;
    private readonly int _firstTagSet;
    private readonly int[] _starts; // the first value of each tag set, and then the count
    private readonly long[] _timesNs;
    private volatile RowColumn? _values;

    /// <summary>Decodes the times of a frame's values.</summary>
    /// <param name="pack">The pack.</param>
    /// <param name="group">The row group.</param>
    /// <param name="column">The column.</param>
    /// <param name="whole">The entry of the whole frame.</param>
    public PackedFrame(Pack pack, int group, int column, in ChunkEntry whole)
    {
        GroupEntry rows = pack.GroupAt(group);
        (Group, _whole, _firstTagSet) = (group, whole, rows.FirstTagSet);
        (_starts, _timesNs) = (new int[rows.TagSetCount + 1], GC.AllocateUninitializedArray<long>(rows.RowCount));
        pack.ReadStarts(rows, _starts);
        pack.ReadTimes(rows, _timesNs);
        if (SampleCount < rows.RowCount)
        {
            Span<bool> isPresent = stackalloc bool[rows.RowCount];
            pack.ReadPresence(pack.FrameAt(group, column), isPresent);
            KeepPresent(isPresent);
        }
    }

    public int Group { get; }

    /// <inheritdoc/>
    public int SampleCount => _whole.Column.Count;

    /// <summary>Returns the chunk of one of the group's tag sets; null if it has no value here.</summary>
    public ChunkEntry? ChunkOf(int tagSet)
    {
        (int start, int end) = (_starts[tagSet - _firstTagSet], _starts[tagSet - _firstTagSet + 1]);
        return start == end ? null : _whole with { Column = TimestampColumn.Of(_timesNs.AsSpan(start..end)), ColumnNumber = start, Packed = this };
    }

    /// <inheritdoc/>
    public void DecodeTimestamps(int column, Span<long> timestampsNs) => _timesNs.AsSpan(column, timestampsNs.Length).CopyTo(timestampsNs);

    /// <inheritdoc/>
    public CachedValues FindValues(in ChunkSlice chunk) => default;

    /// <inheritdoc/>
    public bool TryDecodeValues(in ChunkSlice chunk, int from, int to, Span<double> values)
    {
        if (Decode(chunk) is not { } all)
        {
            return false;
        }

        MemoryMarshal.Cast<long, double>(all.Bits[chunk.TimestampColumn..][from..to]).CopyTo(values[from..]);
        return true;
    }

    /// <inheritdoc/>
    public bool TryDecodeOpaque(in ChunkSlice chunk, OpaqueSamples samples)
    {
        if (Decode(chunk) is not { } all)
        {
            return false;
        }

        OpaqueEntries entries = all.Entries;
        var own = new OpaqueEntries(entries.Numbers.Slice(chunk.TimestampColumn, chunk.Count), entries.Bytes, entries.Bounds);
        samples.Gather(_timesNs.AsSpan(chunk.TimestampColumn, chunk.Count), own);
        return true;
    }

    private RowColumn? Decode(in ChunkSlice chunk)
    {
        if (_values is { } known)
        {
            return known;
        }

        var values = new RowColumn();
        values.Reset(SampleCount);
        if (!FrameDecoder.TryDecode(chunk.Codec, chunk.Bytes, SampleCount, values))
        {
            return null;
        }

        chunk.Confirm();
        return _values = values;
    }

    private void KeepPresent(ReadOnlySpan<bool> isPresent)
    {
        for (int tagSet = 1, row = 0, kept = 0; tagSet < _starts.Length; _starts[tagSet++] = kept)
        {
            for (; row < _starts[tagSet]; row++)
            {
                _timesNs[kept] = _timesNs[row];
                kept += isPresent[row] ? 1 : 0;
            }
        }
    }
}
