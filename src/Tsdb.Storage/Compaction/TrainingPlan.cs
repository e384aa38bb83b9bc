using Tsdb.Model.Labels;

namespace Tsdb.Storage.Compaction;

/// <summary>Selects the series for codebook training: all series of a small block, or a sample of a large one that includes a few of every metric.</summary>
/// <param name="sampleCount">The estimated number of samples in the block.</param>
internal sealed class TrainingPlan(double sampleCount)
{
    private const double SamplesWanted = 2 << 20; // more do not change the code lengths
    private const int FirstOfMetric = 4;

    private readonly long _stride = Math.Max(1, (long)(sampleCount / SamplesWanted));
    private byte[] _metric = []; // the previous series' first label, almost always the metric name
    private long _indexInMetric;

    /// <summary>Returns true if the next series should be used for training.</summary>
    /// <param name="canonicalLabels">Its labels. Series must be passed in block order.</param>
    public bool Includes(ReadOnlySpan<byte> canonicalLabels)
    {
        ReadOnlySpan<byte> rest = canonicalLabels;
        if (!rest.IsEmpty)
        {
            CanonicalLabels.TakeFirst(ref rest);
        }

        ReadOnlySpan<byte> metric = canonicalLabels[..^rest.Length];
        if (!metric.SequenceEqual(_metric))
        {
            _metric = metric.ToArray();
            _indexInMetric = 0;
        }

        long index = _indexInMetric++;
        return index < FirstOfMetric || index % _stride == 0;
    }
}
