using Tsdb.Codecs.Bits;
using Tsdb.Codecs.Compression;

namespace Tsdb.Codecs.Histograms;

/// <summary>The run-length encoded layouts of a chunk's histograms, and the union of their buckets as columns. Reusable; not thread-safe.</summary>
/// <remarks>
/// <code>
///  body length, stored length   varints; equal when the body is stored as it is, else it is one LZ4 block
///  body                         for each run of histograms with one layout: count varint, layout length varint, layout
/// </code>
/// Authoritative: docs/formats/chunks.md#histogram-columns.
/// </remarks>
internal sealed class LayoutRuns
{
    private const int MaxBodyBytes = 1 << 20; // part of the format

    private readonly List<HistogramLayout> _layouts = [];
    private readonly List<int> _lengths = [];
    private long[] _columns = []; // the buckets of all layouts, ascending
    private int _bucketCount; // of all layouts together: no more than there are counts

    /// <summary>The number of runs.</summary>
    public int Count => _layouts.Count;

    /// <summary>The number of distinct buckets across all layouts.</summary>
    public int ColumnCount => _columns.Length;

    /// <summary>The maximum size that <see cref="Write"/> produces.</summary>
    public int MaxLengthBytes => (2 * Varint.MaxLength32) + _layouts.Sum(layout => (2 * Varint.MaxLength32) + layout.Bytes.Length);

    /// <summary>The layout of a run.</summary>
    public HistogramLayout LayoutOf(int run) => _layouts[run];

    /// <summary>The number of histograms in a run.</summary>
    public int LengthOf(int run) => _lengths[run];

    public void Clear()
    {
        _layouts.Clear();
        _lengths.Clear();
        _columns = [];
        _bucketCount = 0;
    }

    /// <summary>Adds the layout of the next histogram; returns false if it is invalid or has too many buckets.</summary>
    public bool TryAdd(ReadOnlySpan<byte> layout)
    {
        if (_layouts.Count > 0 && _layouts[^1].Bytes.SequenceEqual(layout))
        {
            _lengths[^1]++;
            return true;
        }

        return TryAdd(layout, 1);
    }

    /// <summary>Computes the columns after the last layout is added.</summary>
    public void FindColumns()
    {
        _columns = [.. _layouts[0].Buckets];
        foreach (HistogramLayout layout in _layouts.Skip(1))
        {
            if (layout.Buckets.Any(bucket => Array.BinarySearch(_columns, bucket) < 0))
            {
                _columns = [.. _columns.Union(layout.Buckets).Order()];
            }
        }
    }

    /// <summary>The column of each bucket of a run's layout.</summary>
    public int[] ColumnsOf(int run) => [.. _layouts[run].Buckets.Select(bucket => Array.BinarySearch(_columns, bucket))];

    /// <summary>Writes all runs and returns the length; 0 if it would exceed the reader's limit.</summary>
    public int Write(Span<byte> destination)
    {
        byte[] body = new byte[MaxLengthBytes];
        int bodyBytes = 0;
        for (int run = 0; run < Count; run++)
        {
            bodyBytes += Varint.Write(body.AsSpan(bodyBytes), (uint)_lengths[run]);
            bodyBytes += Varint.Write(body.AsSpan(bodyBytes), (uint)_layouts[run].Bytes.Length);
            _layouts[run].Bytes.CopyTo(body.AsSpan(bodyBytes));
            bodyBytes += _layouts[run].Bytes.Length;
        }

        if (bodyBytes > MaxBodyBytes)
        {
            return 0;
        }

        byte[] compressed = new byte[bodyBytes];
        int compressedBytes = Lz4Block.Compress(body.AsSpan(0, bodyBytes), compressed);
        ReadOnlySpan<byte> stored = compressedBytes == 0 ? body.AsSpan(0, bodyBytes) : compressed.AsSpan(0, compressedBytes);
        int length = Varint.Write(destination, (uint)bodyBytes);
        length += Varint.Write(destination[length..], (uint)stored.Length);
        stored.CopyTo(destination[length..]);
        return length + stored.Length;
    }

    /// <summary>Reads the runs for the given number of histograms; returns false if the bytes are invalid.</summary>
    public bool TryRead(ReadOnlySpan<byte> source, ref int position, int count)
    {
        Clear();
        if (!Varint.TryReadCount(source, ref position, MaxBodyBytes, out int bodyBytes)
            || !Varint.TryReadCount(source, ref position, bodyBytes, out int storedBytes)
            || storedBytes > source.Length - position)
        {
            return false;
        }

        ReadOnlySpan<byte> body = source.Slice(position, storedBytes);
        position += storedBytes;
        if (storedBytes < bodyBytes)
        {
            byte[] decompressed = new byte[bodyBytes];
            if (!Lz4Block.TryDecompress(body, decompressed))
            {
                return false;
            }

            body = decompressed;
        }

        int at = 0;
        while (at < body.Length)
        {
            if (!Varint.TryReadCount(body, ref at, count, out int histograms)
                || histograms == 0
                || !Varint.TryReadCount(body, ref at, body.Length, out int length)
                || length > body.Length - at
                || !TryAdd(body.Slice(at, length), histograms))
            {
                return false;
            }

            count -= histograms;
            at += length;
        }

        if (count > 0)
        {
            return false;
        }

        FindColumns();
        return true;
    }

    private bool TryAdd(ReadOnlySpan<byte> bytes, int histograms)
    {
        if (!HistogramLayout.TryRead(bytes, Math.Min(HistogramChunk.MaxColumns, HistogramChunk.MaxCounts - _bucketCount), out HistogramLayout? layout))
        {
            return false;
        }

        _bucketCount += layout.Buckets.Count;
        _layouts.Add(layout);
        _lengths.Add(histograms);
        return true;
    }
}
