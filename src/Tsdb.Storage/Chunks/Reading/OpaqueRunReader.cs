using Tsdb.Codecs.Opaque;
using Tsdb.Model.Reading;

namespace Tsdb.Storage.Chunks.Reading;

/// <summary>Reads the layers of a <see cref="MergedOpaqueReader"/> in runs, without its filter. Not thread-safe.</summary>
/// <remarks>A sealed segment that nothing masks or overlaps is a run with its own dictionary. Other samples are gathered, with an entry each.</remarks>
internal sealed class OpaqueRunReader(MergedOpaqueReader owner) : IOpaqueRunReader
{
    private const int MaxGatheredSamples = DictionaryChunk.MaxSegmentSamples;
    private const int MaxGatheredBytes = 128 << 10; // exceeded by at most one value

    private static readonly long[] OwnEntries = [.. Enumerable.Range(0, MaxGatheredSamples)];

    private readonly OpaqueSamples _gathered = new();
    private readonly DictionarySegment _segment = new();
    private OpaqueLayer? _source; // the run is _part of this layer's open chunk; null if it is gathered
    private (int From, int To) _part;
    private bool _isDecoded; // _segment has the run

    /// <inheritdoc/>
    public ReadOnlySpan<long> TimestampsNs => _source is null ? _gathered.TimestampsNs : _source.TimestampsOf(_part);

    /// <inheritdoc/>
    public bool MoveNext(long fromNs)
    {
        (_source, _isDecoded) = (null, false);
        _gathered.Clear();
        foreach (OpaqueLayer layer in owner.Layers)
        {
            layer.SkipTo(fromNs);
        }

        while (_gathered is { Count: < MaxGatheredSamples, LengthBytes: < MaxGatheredBytes } && FindFirst(out long aloneUntilNs) is { } first)
        {
            if (first.TryFindSegment(aloneUntilNs, out _part))
            {
                _source = _gathered.Count == 0 ? first : null;
                _source?.TakeSegment(_part);
                return true;
            }

            first.TryFill();
            first.TakeUpTo(aloneUntilNs, MaxGatheredSamples - _gathered.Count, MaxGatheredBytes - _gathered.LengthBytes, _gathered);
        }

        return _gathered.Count > 0;
    }

    /// <inheritdoc/>
    public OpaqueEntries ReadValues()
    {
        if (_source is null)
        {
            return new OpaqueEntries(OwnEntries.AsSpan(0, _gathered.Count), _gathered.Bytes, _gathered.Bounds);
        }

        if (!_isDecoded)
        {
            _source.Decode(_part, _segment);
            _isDecoded = true;
        }

        return _segment.Values;
    }

    /// <summary>Returns the buffers, and drops the run, whose chunk may be unmapped.</summary>
    public void Close()
    {
        _source = null;
        _segment.Release();
    }

    // Returns the layer with the next sample, and drops the samples that it overwrites. No other layer has one until the returned time, inclusive.
    private OpaqueLayer? FindFirst(out long aloneUntilNs)
    {
        ReadOnlySpan<OpaqueLayer> layers = owner.Layers;
        (OpaqueLayer? first, long firstNs) = (null, 0);
        aloneUntilNs = long.MaxValue;
        for (int i = layers.Length - 1; i >= 0; i--)
        {
            OpaqueLayer layer = layers[i];
            bool hasNext = layer.TryPeek(out long nextNs);
            if (hasNext && first is not null && nextNs == firstNs)
            {
                first.Overwrite(layer);
                hasNext = layer.TryPeek(out nextNs);
            }

            if (hasNext && first is not null)
            {
                aloneUntilNs = Math.Min(aloneUntilNs, Math.Max(nextNs, firstNs) - 1);
            }

            if (hasNext && (first is null || nextNs < firstNs))
            {
                (first, firstNs) = (layer, nextNs);
            }
        }

        return first;
    }
}
