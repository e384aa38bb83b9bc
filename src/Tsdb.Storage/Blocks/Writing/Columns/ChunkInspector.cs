using Tsdb.Codecs;
using Tsdb.Codecs.Chunks;
using Tsdb.Codecs.Opaque;
using Tsdb.Model.Samples;
using Tsdb.Model.Time;
using Tsdb.Storage.Blocks.Columns;
using Tsdb.Storage.Blocks.Format;
using Tsdb.Storage.Chunks;

namespace Tsdb.Storage.Blocks.Writing.Columns;

/// <summary>Decodes the chunks added to a block to compute their index entries, which also verifies that they are readable. Not thread-safe.</summary>
internal sealed class ChunkInspector
{
    private long[] _timestampsNs = new long[1024];
    private double[] _values = new double[1024];
    private readonly OpaqueSamples _opaque = new();

    /// <summary>Describes a chunk.</summary>
    /// <exception cref="ArgumentException">The chunk does not contain its declared number of samples in ascending order.</exception>
    public ChunkEntry Describe(in ChunkSlice chunk)
    {
        ArgumentOutOfRangeException.ThrowIfGreaterThan(chunk.Count, TimestampColumn.MaxCount);
        if (chunk.Kind == SampleKind.Histogram)
        {
            return DescribeOpaque(chunk);
        }

        if (chunk.Count > _values.Length)
        {
            _timestampsNs = new long[chunk.Count];
            _values = new double[chunk.Count];
        }

        bool isDecoded = ChunkDecoder.TryDecode(chunk.Codec, chunk.Bytes, chunk.Unit, chunk.Count, _timestampsNs, _values);
        if (!isDecoded || !IsAscending(_timestampsNs.AsSpan(0, chunk.Count)))
        {
            throw new ArgumentException(
                $"The chunk does not decode to {chunk.Count} float samples in time order (codec {chunk.Codec}, {chunk.LengthBytes} bytes).",
                nameof(chunk));
        }

        return Describe(chunk.Codec, chunk.Unit, chunk.LengthBytes, _timestampsNs.AsSpan(0, chunk.Count), _values.AsSpan(0, chunk.Count));
    }

    /// <summary>Describes a float chunk from its source samples: at least one, in ascending order.</summary>
    public static ChunkEntry Describe(ChunkCodec codec, TimeUnit unit, int lengthBytes, ReadOnlySpan<long> timestampsNs, ReadOnlySpan<double> values)
    {
        ChunkFlags flags = (ChunkFlags)unit | FlagsOf(values);
        bool hasStatistics = (flags & (ChunkFlags.HasNaN | ChunkFlags.HasStalenessMarker)) == 0;
        return new ChunkEntry
        {
            Flags = hasStatistics ? flags | ChunkFlags.HasStatistics : flags,
            Codec = codec,
            Column = TimestampColumn.Of(timestampsNs),
            LengthBytes = lengthBytes,
            Statistics = hasStatistics ? ChunkStatistics.Of(values) : null,
        };
    }

    /// <summary>Returns true if the timestamps are strictly increasing.</summary>
    public static bool IsAscending(ReadOnlySpan<long> timestampsNs)
    {
        for (int i = 1; i < timestampsNs.Length; i++)
        {
            if (timestampsNs[i] <= timestampsNs[i - 1])
            {
                return false;
            }
        }

        return true;
    }

    private ChunkEntry DescribeOpaque(in ChunkSlice chunk)
    {
        if (!ChunkDecoder.TryDecode(chunk.Codec, chunk.Bytes, chunk.Unit, chunk.Count, _opaque) || !IsAscending(_opaque.TimestampsNs))
        {
            throw new ArgumentException(
                $"The chunk does not decode to {chunk.Count} opaque values in time order (codec {chunk.Codec}, {chunk.LengthBytes} bytes).", nameof(chunk));
        }

        return new ChunkEntry
        {
            Flags = (ChunkFlags)chunk.Unit | ChunkFlags.Opaque,
            Codec = chunk.Codec,
            Column = TimestampColumn.Of(_opaque.TimestampsNs),
            LengthBytes = chunk.LengthBytes,
        };
    }

    private static ChunkFlags FlagsOf(ReadOnlySpan<double> values)
    {
        var flags = ChunkFlags.None;
        foreach (double value in values)
        {
            if (double.IsNaN(value))
            {
                flags |= StalenessMarker.Is(value) ? ChunkFlags.HasStalenessMarker : ChunkFlags.HasNaN;
            }
        }

        return flags;
    }
}
