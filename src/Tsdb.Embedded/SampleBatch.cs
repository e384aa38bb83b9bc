using Tsdb.Model.Histograms;
using Tsdb.Model.Labels;
using Tsdb.Model.Samples;
using Tsdb.Model.Time;

namespace Tsdb.Embedded;

/// <summary>A batch of samples, from any series, written with one WAL record and one fsync. Reusable after <see cref="Clear"/>; not thread-safe.</summary>
public sealed class SampleBatch
{
    private readonly List<Entry> _entries = [];

    /// <summary>Samples added since the last <see cref="Clear"/>.</summary>
    public int Count => _entries.Count;

    /// <summary>Adds a sample.</summary>
    /// <param name="labels">The series. Consecutive samples that share one instance need only one lookup.</param>
    /// <param name="timestampNs">Nanoseconds since the Unix epoch.</param>
    /// <param name="value">Any double; stored bit for bit.</param>
    public void Add(LabelSet labels, long timestampNs, double value)
    {
        ArgumentNullException.ThrowIfNull(labels);
        _entries.Add(new Entry(labels, new Sample(timestampNs, value)));
    }

    /// <summary>Adds a sample.</summary>
    /// <param name="labels">The series.</param>
    /// <param name="timestamp">The sample's time, between 1677 and 2262.</param>
    /// <param name="value">Any double; stored bit for bit.</param>
    /// <exception cref="OverflowException">The time does not fit in 64-bit nanoseconds.</exception>
    public void Add(LabelSet labels, DateTimeOffset timestamp, double value) => Add(labels, Timestamps.FromDateTimeOffset(timestamp), value);

    /// <summary>Adds a native histogram.</summary>
    /// <param name="labels">The series.</param>
    /// <param name="timestampNs">Nanoseconds since the Unix epoch.</param>
    /// <param name="histogram">The histogram, kept bit for bit.</param>
    /// <exception cref="ArgumentException">
    /// The spans overlap or do not match the bucket counts, the schema or bounds are invalid, or there are more than about 100,000 buckets.
    /// </exception>
    public void Add(LabelSet labels, long timestampNs, NativeHistogram histogram)
    {
        ArgumentNullException.ThrowIfNull(labels);
        HistogramArgument.Check(histogram); // fail here rather than when the whole batch is written
        _entries.Add(new Entry(labels, new Sample(timestampNs, 0), histogram));
    }

    /// <summary>Adds a native histogram; see the other overload.</summary>
    /// <exception cref="OverflowException">The time does not fit in 64-bit nanoseconds.</exception>
    public void Add(LabelSet labels, DateTimeOffset timestamp, NativeHistogram histogram) =>
        Add(labels, Timestamps.FromDateTimeOffset(timestamp), histogram);

    /// <summary>Removes all samples. Writing a batch does not clear it.</summary>
    public void Clear() => _entries.Clear();

    internal IReadOnlyList<Entry> Entries => _entries;

    // For a histogram entry, only the timestamp of Sample is used.
    internal readonly record struct Entry(LabelSet Labels, Sample Sample, NativeHistogram? Histogram = null);
}
