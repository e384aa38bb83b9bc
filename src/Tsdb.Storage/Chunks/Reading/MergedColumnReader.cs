using System.Buffers;
using System.Runtime.InteropServices;
using Tsdb.Model.Reading;
using Tsdb.Model.Samples;
using Tsdb.Model.Time;

namespace Tsdb.Storage.Chunks.Reading;

/// <summary>Merges the chunks of one series, from memtables and blocks, into one ascending column; at equal timestamps the highest rank wins.</summary>
/// <remarks>
/// Chunks of one rank form a <see cref="ChunkLayer"/>. Layers usually do not overlap; they are then concatenated and decoded directly into the caller's spans.
/// Overlapping layers are merged in runs, which bounds memory to one chunk per layer plus one run. Reusable; not thread-safe.
/// </remarks>
internal sealed class MergedColumnReader(RecentTimestamps? recent = null) : IColumnReader, IDisposable
{
    private const int MaxSamplesPerRun = 2048;

    private readonly List<ChunkLayer> _layers = []; // those beyond _count are spare
    private readonly LayerMerger _merger = new();
    private int _count;
    private TimeRange _range;
    private ColumnRun _run;
    private ChunkSlice _whole; // the run is this whole chunk, not decoded yet, when _source is null
    private ChunkLayer? _source; // the run is the first samples this layer holds
    private CachedValues _cached; // the run's cached values, copied directly to the caller
    private long[] _mergedNs = []; // holds the run when _isMerged
    private double[] _merged = [];
    private bool _isMerged;
    private bool _lacksValues; // _source has decoded only the timestamps of the run
    private bool _taken = true;
    private bool _isDisposed; // the chunks may be freed or unmapped, and the buffers lent to another reader

    /// <inheritdoc/>
    public ref readonly ColumnRun Current => ref _run;

    /// <summary>Resets the reader for another series.</summary>
    /// <param name="chunks">The series' chunks: those of each rank oldest first, ranks in any order.</param>
    /// <param name="range">Which samples to return.</param>
    public void Reset(List<ChunkSlice> chunks, TimeRange range)
    {
        _range = range;
        _count = 0;
        _source = null;
        _taken = true;
        _isMerged = false;
        ChunkLayer? layer = null;
        foreach (ref readonly ChunkSlice chunk in CollectionsMarshal.AsSpan(chunks))
        {
            if (layer is null || layer.Rank != chunk.Rank)
            {
                layer = LayerOf(chunk.Rank);
            }

            layer.Add(chunk);
        }

        if (_count > 1)
        {
            JoinLayers();
        }
    }

    /// <summary>Permits the reader to omit all but the samples at one end. Call before the first run.</summary>
    public void KeepEnds(SampleEnds ends)
    {
        if (_count == 1)
        {
            _layers[0].KeepEnds(ends);
        }
    }

    /// <inheritdoc/>
    public bool MoveNext()
    {
        ObjectDisposedException.ThrowIf(_isDisposed, this);
        TakeRun();
        return _count == 1 ? MoveNextAlone(_layers[0]) : _count > 1 && MoveNextMerged();
    }

    /// <inheritdoc/>
    public void Read(Span<long> timestampsNs, Span<double> values, bool hasTimestamps = false)
    {
        ObjectDisposedException.ThrowIf(_isDisposed, this);
        if (_isMerged)
        {
            _mergedNs.AsSpan(0, _run.Count).CopyTo(timestampsNs);
            _merged.AsSpan(0, _run.Count).CopyTo(values);
            return;
        }

        if (_source is null)
        {
            ChunkLayer.Decode(_whole, timestampsNs, values, hasTimestamps || TryReadTimestamps(timestampsNs));
            return;
        }

        if (!hasTimestamps)
        {
            _source.TimestampsNs[.._run.Count].CopyTo(timestampsNs);
        }

        if (_cached.Packed is { } packed)
        {
            packed.CopyTo(_cached.First, values[.._run.Count]);
            return;
        }

        if (_lacksValues)
        {
            _source.DecodePendingValues();
            _lacksValues = false;
        }

        _source.Values[.._run.Count].CopyTo(values);
    }

    /// <inheritdoc/>
    public bool TryReadTimestamps(Span<long> timestampsNs)
    {
        ObjectDisposedException.ThrowIf(_isDisposed, this);
        if (_isMerged || (_source is null && _whole.Sealed is null))
        {
            return false;
        }

        if (_source is null)
        {
            _whole.DecodeTimestamps(timestampsNs, recent);
        }
        else
        {
            _source.TimestampsNs[.._run.Count].CopyTo(timestampsNs);
        }

        return true;
    }

    /// <summary>Returns the buffers.</summary>
    public void Dispose()
    {
        _isDisposed = true;
        _layers.ForEach(layer => layer.Dispose());
        if (_merged.Length > 0)
        {
            ArrayPool<long>.Shared.Return(_mergedNs);
            ArrayPool<double>.Shared.Return(_merged);
            _mergedNs = [];
            _merged = [];
        }
    }

    private ChunkLayer LayerOf(long rank)
    {
        foreach (ChunkLayer existing in CollectionsMarshal.AsSpan(_layers)[.._count])
        {
            if (existing.Rank == rank)
            {
                return existing;
            }
        }

        if (_count == _layers.Count)
        {
            _layers.Add(new ChunkLayer(recent));
        }

        ChunkLayer layer = _layers[_count++];
        layer.Reset(rank, _range);
        return layer;
    }

    private void JoinLayers()
    {
        Span<ChunkLayer> layers = CollectionsMarshal.AsSpan(_layers)[.._count];
        layers.Sort(static (left, right) => left.MinTimeNs.CompareTo(right.MinTimeNs));
        for (int i = 1; i < layers.Length; i++)
        {
            if (layers[i].MinTimeNs <= layers[i - 1].MaxTimeNs)
            {
                layers.Sort(static (left, right) => left.Rank.CompareTo(right.Rank));
                _merger.Reset(layers);
                return;
            }
        }

        foreach (ChunkLayer later in layers[1..])
        {
            layers[0].Add(later);
        }

        _count = 1;
    }

    private bool MoveNextAlone(ChunkLayer layer)
    {
        while (layer.IsBeforeChunk && layer.NextChunk.Hidden is null)
        {
            ref readonly ChunkSlice chunk = ref layer.NextChunk;
            CachedValues cached = chunk.Sealed?.FindValues(chunk) ?? default;
            if (chunk.MinTimeNs >= _range.MinTimeNs && chunk.MaxTimeNs <= _range.MaxTimeNs)
            {
                layer.SkipChunk();
                return OfferWhole(chunk, cached);
            }

            if (chunk.Sealed is null)
            {
                break;
            }

            int before = layer.OpenTimestamps();
            if (layer.Pending > 0)
            {
                return Offer(layer, cached with { First = cached.First + before }, lacksValues: true);
            }
        }

        return layer.TryFill() && Offer(layer, default, lacksValues: false);
    }

    private bool MoveNextMerged()
    {
        if (_merger.TryTakeSummarized(out ChunkSlice chunk))
        {
            _isMerged = false;
            return OfferWhole(chunk, chunk.Sealed?.FindValues(chunk) ?? default);
        }

        if (_merged.Length == 0)
        {
            _mergedNs = ArrayPool<long>.Shared.Rent(MaxSamplesPerRun);
            _merged = ArrayPool<double>.Shared.Rent(MaxSamplesPerRun);
        }

        int count = _merger.Read(_mergedNs.AsSpan(0, MaxSamplesPerRun), _merged.AsSpan(0, MaxSamplesPerRun));
        _isMerged = count > 0;
        if (_isMerged)
        {
            _run = new ColumnRun(SampleKind.Float, count, _mergedNs[0], _mergedNs[count - 1], TimestampColumnId: 0);
        }

        return _isMerged;
    }

    private bool OfferWhole(in ChunkSlice chunk, CachedValues cached)
    {
        _whole = chunk;
        _source = null;
        _taken = true;
        _run = new ColumnRun(chunk.Kind, chunk.Count, chunk.MinTimeNs, chunk.MaxTimeNs, chunk.TimestampColumnId)
        {
            AreSmallIntegers = cached.Packed is { AreSmallIntegers: true },
            Statistics = chunk.Summary?.Statistics,
            Summary = chunk.Summary,
        };
        return true;
    }

    private bool Offer(ChunkLayer layer, CachedValues cached, bool lacksValues)
    {
        ReadOnlySpan<long> timestampsNs = layer.TimestampsNs;
        _source = layer;
        _cached = cached;
        _lacksValues = lacksValues;
        _taken = false;
        _run = new ColumnRun(SampleKind.Float, timestampsNs.Length, timestampsNs[0], timestampsNs[^1], layer.TimestampColumnId)
        {
            AreSmallIntegers = cached.Packed is { AreSmallIntegers: true },
        };
        return true;
    }

    private void TakeRun()
    {
        if (!_taken)
        {
            _source!.Take(_run.Count);
            _taken = true;
        }
    }
}
