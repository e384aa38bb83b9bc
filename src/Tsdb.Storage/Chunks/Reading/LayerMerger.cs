namespace Tsdb.Storage.Chunks.Reading;

/// <summary>Merges layers whose times overlap into one ascending column; at equal timestamps the highest rank wins. Reusable; used by one thread.</summary>
/// <remarks>
/// After reordered requests, a memtable's layers interleave every few samples. The merger therefore caches each layer's next timestamp, and copies from the
/// earliest layer while comparing against the others. Chunks are decoded lazily.
/// </remarks>
internal sealed class LayerMerger
{
    private ChunkLayer[] _layers = new ChunkLayer[4]; // unfinished layers, in ascending rank
    private long[] _nextNs = new long[4]; // per layer: a lower bound of its next timestamp
    private int _count;

    /// <summary>Starts a merge of unread layers, in ascending order of rank.</summary>
    public void Reset(ReadOnlySpan<ChunkLayer> layers)
    {
        if (_layers.Length < layers.Length)
        {
            _layers = new ChunkLayer[layers.Length * 2];
            _nextNs = new long[layers.Length * 2];
        }

        layers.CopyTo(_layers);
        _count = layers.Length;
        for (int i = _count - 1; i >= 0; i--)
        {
            Refresh(i);
        }
    }

    /// <summary>Fills two spans of equal length.</summary>
    /// <returns>The number of samples read; less than the span length only at the end, or before a chunk for <see cref="TryTakeSummarized"/>.</returns>
    public int Read(Span<long> timestampsNs, Span<double> values)
    {
        int read = 0;
        while (_count > 0 && read < timestampsNs.Length)
        {
            int first = FindFirst(out long othersNs);
            ChunkLayer layer = _layers[first];
            if (layer.Pending == 0)
            {
                if (read > 0 && IsSummarized(layer, othersNs))
                {
                    break;
                }

                layer.TryFill();
            }
            else if (_count == 1)
            {
                read += layer.Take(timestampsNs[read..], values[read..]);
            }
            else if (_nextNs[first] < othersNs)
            {
                read += layer.TakeBefore(othersNs, timestampsNs[read..], values[read..]);
            }
            else
            {
                SkipShadowed(first);
            }

            Refresh(first);
        }

        return read;
    }

    /// <summary>Skips and returns the next chunk if it has a summary and nothing overlaps it. The caller may then use the summary.</summary>
    public bool TryTakeSummarized(out ChunkSlice chunk)
    {
        chunk = default;
        if (_count == 0)
        {
            return false;
        }

        int first = FindFirst(out long othersNs);
        if (!IsSummarized(_layers[first], othersNs))
        {
            return false;
        }

        chunk = _layers[first].NextChunk;
        _layers[first].SkipChunk();
        Refresh(first);
        return true;
    }

    private static bool IsSummarized(ChunkLayer layer, long othersNs) =>
        layer.IsBeforeChunk && layer.NextChunk is { Summary: not null, Hidden: null } && layer.NextChunk.MaxTimeNs < othersNs && layer.IsNextInRange;

    // Returns the layer with the earliest timestamp (lowest rank on ties), and the earliest timestamp of the other layers.
    private int FindFirst(out long othersNs)
    {
        ReadOnlySpan<long> nextNs = _nextNs.AsSpan(0, _count);
        int first = 0;
        long firstNs = nextNs[0];
        othersNs = long.MaxValue;
        for (int i = 1; i < nextNs.Length; i++)
        {
            if (nextNs[i] < firstNs)
            {
                othersNs = firstNs;
                firstNs = nextNs[i];
                first = i;
            }
            else
            {
                othersNs = Math.Min(othersNs, nextNs[i]);
            }
        }

        return first;
    }

    // A higher-ranked layer may have a sample at the same timestamp. Drop this layer's sample if it does.
    private void SkipShadowed(int first)
    {
        for (int i = first + 1; i < _count; i++)
        {
            if (_nextNs[i] == _nextNs[first])
            {
                if (_layers[i].Pending > 0)
                {
                    _layers[first].Take(1);
                }
                else
                {
                    _layers[i].TryFill();
                    Refresh(i);
                }

                return;
            }
        }
    }

    private void Refresh(int index)
    {
        if (_layers[index].TryPeek(out _nextNs[index]))
        {
            return;
        }

        _count--;
        _layers.AsSpan(index + 1, _count - index).CopyTo(_layers.AsSpan(index));
        _nextNs.AsSpan(index + 1, _count - index).CopyTo(_nextNs.AsSpan(index));
    }
}
