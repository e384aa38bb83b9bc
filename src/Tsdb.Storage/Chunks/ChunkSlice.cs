using Tsdb.Codecs;
using Tsdb.Codecs.Chunks;
using Tsdb.Model.Errors;
using Tsdb.Model.Reading;
using Tsdb.Model.Samples;
using Tsdb.Model.Time;

namespace Tsdb.Storage.Chunks;

/// <summary>A reader's view of a chunk: its metadata, and its encoded bytes in a memtable slab or a mapped block.</summary>
/// <remarks>The bytes are borrowed: they stay valid while their memtable or block is held.</remarks>
internal readonly unsafe struct ChunkSlice
{
    /// <summary>The order in which readers merge the chunks of a series.</summary>
    public static readonly Comparison<ChunkSlice> ByRankThenTime = (left, right) =>
        left.Rank != right.Rank ? left.Rank.CompareTo(right.Rank) : left.MinTimeNs.CompareTo(right.MinTimeNs);

    /// <summary>The first encoded byte.</summary>
    public required byte* Data { get; init; }

    /// <summary>The number of readable bytes. An open memtable chunk may hold more samples than <see cref="Count"/>.</summary>
    public required int LengthBytes { get; init; }

    /// <summary>Samples to decode; at least 1.</summary>
    public required int Count { get; init; }

    /// <summary>How the bytes are encoded.</summary>
    public required ChunkCodec Codec { get; init; }

    /// <summary>The unit of the encoded timestamps.</summary>
    public required TimeUnit Unit { get; init; }

    /// <summary>The kind of the samples.</summary>
    public required SampleKind Kind { get; init; }

    /// <summary>Determines whether <see cref="Confirm"/> must verify the checksum again.</summary>
    public LostPageStamp Checked { get; init; }

    /// <summary>The first sample's timestamp.</summary>
    public required long MinTimeNs { get; init; }

    /// <summary>The last sample's timestamp; for a chunk still filling possibly a later one.</summary>
    public required long MaxTimeNs { get; init; }

    /// <summary>Where chunks of one series hold the same timestamp, the sample of the highest rank wins.</summary>
    public required long Rank { get; init; }

    /// <summary>Equal ids within one block mean equal timestamp columns; 0 means not known.</summary>
    public ulong TimestampColumnId { get; init; }

    /// <summary>The number of its timestamp column in its block; only for sealed chunks.</summary>
    public int TimestampColumn { get; init; }

    /// <summary>Its number in its block; only for sealed chunks.</summary>
    public int Ordinal { get; init; }

    /// <summary>Reads the samples of a sealed chunk, or of one that a memtable caches decoded; null for a self-contained chunk.</summary>
    public ISharedColumns? Sealed { get; init; }

    /// <summary>The masked time ranges, or null. If set, readers must drop those samples and must not use whole-chunk statistics.</summary>
    public HiddenTimes? Hidden { get; init; }

    /// <summary>Describes all values, including masked ones; null unless a reader asked a block for it.</summary>
    public ChunkSummary? Summary { get; init; }

    /// <summary>True if this read must not add the decoded values to a cache.</summary>
    public bool IsScanned { get; init; }

    /// <summary>The encoded bytes.</summary>
    public ReadOnlySpan<byte> Bytes => new(Data, LengthBytes);

    /// <summary>Decodes all samples of a float chunk, including masked ones. The spans must hold at least <see cref="Count"/> items.</summary>
    /// <returns>False if the encoding is invalid; the spans' content is then undefined.</returns>
    /// <exception cref="CorruptionException">The timestamps are corrupt.</exception>
    public bool TryDecode(Span<long> timestampsNs, Span<double> values)
    {
        if (Sealed is null)
        {
            return ChunkDecoder.TryDecode(Codec, Bytes, Unit, Count, timestampsNs, values);
        }

        Sealed.DecodeTimestamps(TimestampColumn, timestampsNs[..Count]);
        return Sealed.TryDecodeValues(this, 0, Count, values[..Count]);
    }

    /// <summary>Decodes all timestamps of a chunk that has <see cref="Sealed"/> columns, or copies them if they are the recent ones.</summary>
    /// <exception cref="CorruptionException">The timestamps are corrupt.</exception>
    public void DecodeTimestamps(Span<long> timestampsNs, RecentTimestamps? recent)
    {
        timestampsNs = timestampsNs[..Count];
        if (recent?.TryCopy(TimestampColumnId, timestampsNs) != true)
        {
            Sealed!.DecodeTimestamps(TimestampColumn, timestampsNs);
            recent?.Remember(TimestampColumnId, timestampsNs);
        }
    }

    /// <summary>Call after decoding: the result is valid only if none of the chunk's pages was lost meanwhile.</summary>
    /// <exception cref="CorruptionException">A page was lost.</exception>
    public void Confirm()
    {
        if (Checked.IsOutdated && !ChunkFrame.IsIntact(new ReadOnlySpan<byte>(Data - ChunkFrame.HeaderBytes, LengthBytes + ChunkFrame.OverheadBytes)))
        {
            throw new CorruptionException($"{Codec} chunk", 0, "disk read error during decoding");
        }
    }
}
