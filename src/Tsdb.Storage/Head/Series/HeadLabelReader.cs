using Tsdb.Codecs.Bits;
using Tsdb.Storage.Postings;

namespace Tsdb.Storage.Head.Series;

/// <summary>Reads labels from a shard's series table.</summary>
/// <param name="labels">The pairs of each series.</param>
/// <param name="pairs">The name and value of each pair.</param>
/// <param name="symbols">Their texts.</param>
/// <param name="names">The symbols of the wanted label names; null for all.</param>
internal sealed class HeadLabelReader(SeriesLabels labels, LabelPairTable pairs, SeriesSymbols symbols, uint[]? names) : LabelReader
{
    private readonly IncrementalLabels _labels = new();

    /// <inheritdoc/>
    public override ReadOnlySpan<byte> Read(uint series)
    {
        ReadOnlySpan<byte> set = labels.PairsOf(series);
        _labels.Begin();
        for (int position = 0; position < set.Length && Varint.TryRead(set, ref position, out ulong pair);)
        {
            if (!_labels.TryKeep((uint)pair))
            {
                Add((uint)pair);
            }
        }

        return _labels.Text;
    }

    private void Add(uint number)
    {
        ref readonly LabelPairTable.Pair pair = ref pairs[number];
        if (names is null || names.AsSpan().Contains(pair.Name))
        {
            _labels.Add(number, symbols[pair.Name], symbols[pair.Value]);
        }
        else
        {
            _labels.Add(number, []);
        }
    }
}
