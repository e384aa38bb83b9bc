using Tsdb.Model.Histograms;
using Tsdb.Query.Histograms;
using Tsdb.Query.Samples;

namespace Tsdb.Query.Functions.Rates;

/// <summary>The counter resets of a histogram series. Not thread-safe.</summary>
internal sealed class HistogramRestarts
{
    private readonly List<int> _samples = []; // the samples that follow a reset, ascending

    /// <summary>The number of resets.</summary>
    public int Count => _samples.Count;

    /// <summary>True if all histograms have the same schema, so that any two can be subtracted without conversion.</summary>
    public bool IsUniform { get; private set; }

    /// <summary>True when any histogram is a gauge.</summary>
    public bool HasGauges { get; private set; }

    /// <summary>The sample that follows a reset.</summary>
    public int this[int restart] => _samples[restart];

    /// <summary>Scans a series for resets.</summary>
    public void Find(HistogramBuffer samples)
    {
        _samples.Clear();
        IsUniform = true;
        HasGauges = samples[0].ResetHint == CounterResetHint.Gauge;
        for (int i = 1; i < samples.Count; i++)
        {
            Histogram current = samples[i];
            IsUniform &= current.Schema == samples[0].Schema;
            HasGauges |= current.ResetHint == CounterResetHint.Gauge;
            if (IsBefore(samples, i))
            {
                _samples.Add(i);
            }
        }
    }

    /// <summary>Returns true if there was a reset between a sample and the previous one.</summary>
    public static bool IsBefore(HistogramBuffer samples, int index) => HistogramResets.IsBetween(samples[index - 1], samples[index]);

    /// <summary>Returns true if a sample follows a reset.</summary>
    public bool IsAt(int sample) => _samples.Count > 0 && _samples.BinarySearch(sample) >= 0;

    /// <summary>The first reset at or after a sample.</summary>
    public int NextFrom(int sample)
    {
        int restart = _samples.BinarySearch(sample);
        return restart < 0 ? ~restart : restart;
    }
}
