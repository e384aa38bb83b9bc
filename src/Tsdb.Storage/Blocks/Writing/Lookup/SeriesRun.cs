using System.Runtime.InteropServices;
using Tsdb.Model.Labels;
using Tsdb.Storage.Postings;

namespace Tsdb.Storage.Blocks.Writing.Lookup;

/// <summary>
/// An in-memory batch of consecutive series of a block being written. Each distinct name=value pair is stored once, numbered by first appearance. Not
/// thread-safe.
/// </summary>
/// <param name="maxLabels">The total label count at which the run is full.</param>
internal sealed class SeriesRun(int maxLabels = SeriesRun.MaxLabels)
{
    private const int MaxLabels = 1 << 17; // 4 bytes each, doubled during sorting
    private const int MaxPairBytes = 4 << 20;

    private readonly DistinctTexts _pairs = new();
    private readonly List<uint> _labels = []; // of all rows, joined
    private readonly List<int> _rowEnds = [];
    private readonly List<ushort> _virtualShards = [];

    public int Count => _rowEnds.Count;

    /// <summary>True if the run should be written and cleared. It still accepts series.</summary>
    public bool IsFull => _labels.Count >= maxLabels || _pairs.LengthBytes >= MaxPairBytes;

    /// <summary>The distinct pairs by number, each as the canonical bytes of a label.</summary>
    public DistinctTexts Pairs => _pairs;

    /// <summary>The virtual shard of each series.</summary>
    public ReadOnlySpan<ushort> VirtualShards => CollectionsMarshal.AsSpan(_virtualShards);

    /// <summary>The pair numbers of a row.</summary>
    public ReadOnlySpan<uint> LabelsOf(int row)
    {
        int start = row == 0 ? 0 : _rowEnds[row - 1];
        return CollectionsMarshal.AsSpan(_labels)[start.._rowEnds[row]];
    }

    /// <summary>Adds the next series.</summary>
    public void Add(ReadOnlySpan<byte> canonicalLabels)
    {
        int previous = Count == 0 ? 0 : _labels.Count - LabelsOf(Count - 1).Length; // in the previous series
        int previousEnd = _labels.Count;
        ReadOnlySpan<byte> rest = canonicalLabels;
        while (!rest.IsEmpty)
        {
            // Adjacent sorted series share most labels at the same positions, and comparing is cheaper than hashing.
            if (previous < previousEnd && rest.StartsWith(_pairs[(int)_labels[previous]]))
            {
                rest = rest[_pairs[(int)_labels[previous]].Length..];
                _labels.Add(_labels[previous]);
            }
            else
            {
                ReadOnlySpan<byte> start = rest;
                CanonicalLabels.TakeFirst(ref rest);
                _labels.Add((uint)_pairs.GetOrAdd(start[..^rest.Length]));
            }

            previous++;
        }

        _rowEnds.Add(_labels.Count);
        _virtualShards.Add(SeriesPlacement.VirtualShardOf(canonicalLabels).Value);
    }

    /// <summary>Removes all series, keeping the buffers.</summary>
    public void Clear()
    {
        _pairs.Clear();
        _labels.Clear();
        _rowEnds.Clear();
        _virtualShards.Clear();
    }
}
