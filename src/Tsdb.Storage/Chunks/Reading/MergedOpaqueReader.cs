using System.Diagnostics;
using System.Runtime.InteropServices;
using Tsdb.Model.Errors;
using Tsdb.Model.Histograms;
using Tsdb.Model.Reading;
using Tsdb.Model.Schema;
using Tsdb.Model.Time;

namespace Tsdb.Storage.Chunks.Reading;

/// <summary>Merges the opaque values of one series, from memtables and blocks, in time order; at equal timestamps the highest rank wins.</summary>
/// <remarks>Memory is bounded by one chunk per rank. Reusable; not thread-safe.</remarks>
internal sealed class MergedOpaqueReader(RecentTimestamps? recent = null) : IHistogramReader
{
    private readonly List<OpaqueLayer> _layers = []; // ascending rank; those beyond _count are spare
    private int _count;
    private OpaqueLayer? _current;
    private OpaqueRunReader? _runs;
    private bool _isClosed; // the chunks may be freed or unmapped

    /// <summary>If set, the reader may omit samples with other values.</summary>
    public ValueFilter? Filter { private get; init; }

    /// <inheritdoc/>
    public long TimestampNs => Current.TimestampNs;

    /// <inheritdoc/>
    public ReadOnlySpan<byte> Encoded => ShadowedIntegers.Visible(Stored);

    /// <inheritdoc/>
    public ReadOnlySpan<byte> ShadowedInteger => ShadowedIntegers.Beneath(Stored);

    /// <summary>Both of the above, as a block holds them.</summary>
    public ReadOnlySpan<byte> Stored => Current.Stored;

    /// <inheritdoc/>
    public ReadOnlySpan<byte> Preceding => Current.Preceding;

    /// <inheritdoc/>
    public IOpaqueRunReader Runs => _runs ??= new OpaqueRunReader(this);

    /// <summary>The layers of the series, in ascending rank.</summary>
    public ReadOnlySpan<OpaqueLayer> Layers =>
        _isClosed ? throw new ObjectDisposedException(nameof(IHistogramReader)) : CollectionsMarshal.AsSpan(_layers)[.._count];

    private OpaqueLayer Current => _current
        ?? throw (_isClosed ? new ObjectDisposedException(nameof(IHistogramReader)) : new InvalidOperationException("There is no current opaque value."));

    /// <summary>Resets the reader for another series.</summary>
    /// <param name="chunks">The series' chunks and leaves of opaque values in any order; sorted here.</param>
    /// <param name="range">Which samples to return.</param>
    /// <param name="lastCount">If positive, the reader may omit all but this many last samples.</param>
    public void Reset(List<ChunkSlice> chunks, TimeRange range, int lastCount = 0)
    {
        _count = 0;
        _current = null;
        if (chunks.Count > 1)
        {
            chunks.Sort(ChunkSlice.ByRankThenTime);
        }

        OpaqueLayer? layer = null;
        foreach (ChunkSlice chunk in chunks)
        {
            Debug.Assert(chunk.Kind == Model.Samples.SampleKind.Histogram, "Float chunks use a separate reader.");
            if (layer is null || (layer.Rank != chunk.Rank && !layer.IsContinuedBy(chunk)))
            {
                layer = NextLayer();
                layer.Reset(chunk.Rank, range);
            }

            layer.Add(chunk);
            layer.KeptCount = chunks.Count == 1 && chunk.Hidden is null ? lastCount : 0;
        }
    }

    /// <inheritdoc/>
    public bool MoveNext()
    {
        ObjectDisposedException.ThrowIf(_isClosed, this);
        _current?.Take();
        _current = null;
        long othersNs = long.MaxValue; // no other layer has an earlier sample
        for (int i = 0; i < _count; i++)
        {
            OpaqueLayer layer = _layers[i];
            if (!layer.TryFill())
            {
                continue;
            }

            if (_current is null)
            {
                _current = layer;
                continue;
            }

            othersNs = Math.Min(othersNs, Math.Max(layer.TimestampNs, _current.TimestampNs));
            if (layer.TimestampNs == _current.TimestampNs)
            {
                layer.Overwrite(_current);
                _current = layer;
            }
            else if (layer.TimestampNs < _current.TimestampNs)
            {
                _current = layer;
            }
        }

        if (Filter is not null)
        {
            _current?.SkipUnless(Filter, othersNs);
        }

        return _current is not null;
    }

    /// <inheritdoc/>
    public NativeHistogram Read() => HistogramCodec.TryRead(Encoded, out NativeHistogram? histogram)
        ? histogram
        : throw new CorruptionException("histogram chunk", 0, $"the {Encoded.Length} bytes at timestamp {TimestampNs} are not a valid histogram");

    /// <summary>Rejects further reads, once the owner of the chunks is disposed.</summary>
    public void Close()
    {
        (_isClosed, _current) = (true, null);
        _runs?.Close();
    }

    private OpaqueLayer NextLayer()
    {
        if (_count == _layers.Count)
        {
            _layers.Add(new OpaqueLayer(recent));
        }

        return _layers[_count++];
    }
}
