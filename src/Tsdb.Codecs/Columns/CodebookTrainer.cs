using Tsdb.Codecs.Decimals;
using Tsdb.Codecs.Entropy;
using Tsdb.Codecs.Integers;

namespace Tsdb.Codecs.Columns;

/// <summary>Builds the codebooks of a block in a first pass over the columns that a second pass encodes. Not thread-safe.</summary>
/// <remarks>
/// Columns are grouped by the distribution of their residuals, not by metric, so similar columns share a codebook and memory use is independent of block size.
/// A column not seen in training can still be encoded, with a codebook that covers it or without one.
/// </remarks>
internal sealed class CodebookTrainer
{
    // Entropy is quantized to this many steps per bit.
    private const int StepsPerBit = 4;

    private readonly IntegerColumnEncoder _column = new();
    private readonly DecimalMapper _mapper = new();
    private readonly Dictionary<(int Mode, int Entropy), ClassHistogram> _groups = [];
    private readonly Action<ClassHistogram> _add;

    /// <summary>Creates an empty trainer.</summary>
    public CodebookTrainer() => _add = Add;

    /// <summary>Adds the values of one chunk; an empty span is ignored.</summary>
    public void AddValues(ReadOnlySpan<double> values)
    {
        if (!values.IsEmpty)
        {
            ValueColumnEncoder.Analyze(_column, _mapper, values);
            _column.Train(_add);
        }
    }

    /// <summary>Adds a timestamp column. Call once per distinct column; an empty span is ignored.</summary>
    public void AddTimestamps(ReadOnlySpan<long> timestampsNs)
    {
        if (!timestampsNs.IsEmpty)
        {
            TimestampColumnEncoder.Analyze(_column, timestampsNs);
            _column.Train(_add);
        }
    }

    /// <summary>Builds the codebooks for the added columns.</summary>
    public CodebookSet Build() => _groups.Count == 0 ? CodebookSet.Empty : CodebookClusters.Build([.. _groups.Values]);

    private void Add(ClassHistogram histogram)
    {
        (int, int) shape = (histogram.Mode(), (int)(histogram.EntropyBits() / histogram.Total() * StepsPerBit));
        if (!_groups.TryGetValue(shape, out ClassHistogram? group))
        {
            _groups.Add(shape, group = new ClassHistogram());
        }

        group.Add(histogram);
    }
}
