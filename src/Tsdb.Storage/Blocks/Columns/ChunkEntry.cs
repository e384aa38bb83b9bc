using System.Runtime.CompilerServices;
using Tsdb.Codecs;
using Tsdb.Model.Reading;
using Tsdb.Model.Samples;
using Tsdb.Model.Time;
using Tsdb.Storage.Blocks.Format;
using Tsdb.Storage.Chunks;

namespace Tsdb.Storage.Blocks.Columns;

/// <summary>A chunk as the index describes it.</summary>
internal readonly record struct ChunkEntry
{
    /// <summary>The bits of <see cref="Flags"/> that hold the unit.</summary>
    public const ChunkFlags UnitBits = (ChunkFlags)3;

    /// <summary>The chunk's number in the block.</summary>
    public int Ordinal { get; init; }

    /// <summary>The time unit and the properties of the values.</summary>
    public required ChunkFlags Flags { get; init; }

    /// <summary>How the payload is encoded.</summary>
    public required ChunkCodec Codec { get; init; }

    /// <summary>Its timestamps: their range, count, and identity.</summary>
    public required TimestampColumn Column { get; init; }

    /// <summary>The number of that column in the block; set by the reader.</summary>
    public int ColumnNumber { get; init; }

    /// <summary>The offset of its frame in <c>chunks.dat</c>; set by the reader.</summary>
    public long OffsetBytes { get; init; }

    /// <summary>The length of its payload.</summary>
    public required int LengthBytes { get; init; }

    /// <summary>The length of the start timestamps after the payload; 0 if there are none.</summary>
    public int StartTimestampsLengthBytes { get; init; }

    /// <summary>The statistics; null when a value is NaN or the chunk holds no floats.</summary>
    public ChunkStatistics? Statistics { get; init; }

    /// <summary>The unit of the encoded timestamps.</summary>
    public TimeUnit Unit => (TimeUnit)(Flags & UnitBits);

    public SampleKind Kind => (Flags & ChunkFlags.Opaque) != 0 ? SampleKind.Histogram : SampleKind.Float;

    /// <summary>True if its frame belongs to a pack. The ordinal, the offset and the length are then those of the frame, which other series share.</summary>
    public bool IsPacked { get; init; }

    /// <summary>Reads the samples of one series from such a frame; null for the entry of the whole frame.</summary>
    public IPackedChunks? Packed { get; init; }

    /// <summary>The number of samples in its frame.</summary>
    public int FrameSampleCount => Packed?.SampleCount ?? Column.Count;

    /// <summary>True when the payload holds values alone, and the timestamps are those of a column in <c>chunks.dat</c>.</summary>
    public bool IsSealed => !IsPacked && Codec is (>= ChunkCodec.Arithmetic and <= ChunkCodec.SplitDoubles) or ChunkCodec.Dictionary;

    /// <summary>The first and the last timestamp.</summary>
    public TimeRange Range => new(Column.MinTimeNs, Column.MaxTimeNs);

    /// <summary>Bytes of the whole frame.</summary>
    public long FrameBytes => (long)ChunkFrame.OverheadBytes + LengthBytes + StartTimestampsLengthBytes;

    /// <summary>Returns the view of the chunk that readers decode.</summary>
    /// <param name="frame">Its verified frame; null for a view without bytes.</param>
    /// <param name="verified">When mapped bytes were verified.</param>
    /// <param name="rank">The rank of its samples.</param>
    /// <param name="columns">What the block's sealed chunks share.</param>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public unsafe ChunkSlice ToSlice(byte* frame, LostPageStamp verified, long rank, ISharedColumns? columns) => new()
    {
        Data = frame + ChunkFrame.HeaderBytes,
        LengthBytes = frame is null ? 0 : LengthBytes,
        Count = Column.Count,
        Codec = Codec,
        Unit = Unit,
        Kind = Kind,
        Checked = verified,
        MinTimeNs = Column.MinTimeNs,
        MaxTimeNs = Column.MaxTimeNs,
        Rank = rank,
        TimestampColumnId = Column.Id,
        TimestampColumn = ColumnNumber,
        Ordinal = Ordinal,
        Sealed = IsSealed ? columns : Packed,
        Summary = Statistics is { } known
            ? new ChunkSummary(known.First, known.Last, known.ResetCount > 0, new RunStatistics(known.Min, known.Max, known.Sum))
            : null,
    };
}
