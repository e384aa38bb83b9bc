using Tsdb.Ingest.Writing;
using Tsdb.Model.Histograms;
using Tsdb.Model.Placement;
using Tsdb.Model.Reading;
using Tsdb.Model.Time;

namespace Tsdb.Ingest.Otlp;

/// <summary>Running totals of native histograms. Stateless.</summary>
internal sealed class HistogramTotalKind : ITotalKind<IntegerHistogram>
{
    private const int ObjectSize = 16; // an empty histogram takes as much memory as this many numbers

    /// <summary>The only instance.</summary>
    public static HistogramTotalKind Instance { get; } = new();

    /// <inheritdoc/>
    public bool TryAdd(IntegerHistogram total, IntegerHistogram delta, out IntegerHistogram sum)
    {
        IntegerHistogram? added = HistogramSum.Add(total, delta);
        sum = added ?? delta;
        return added is not null;
    }

    /// <inheritdoc/>
    public IntegerHistogram ZeroOf(IntegerHistogram delta) => StartTimes.ZeroOf(delta);

    /// <inheritdoc/>
    public double AmountOf(IntegerHistogram value) => value.Count;

    /// <inheritdoc/>
    public int SizeOf(IntegerHistogram value) => ObjectSize + value.PositiveCounts.Length + value.NegativeCounts.Length + value.CustomBounds.Length;

    /// <inheritdoc/>
    public bool IsStale(IntegerHistogram value) => value.IsStalenessMarker;

    /// <inheritdoc/>
    public IEnumerable<(long TimeMs, IntegerHistogram Total)> Read(ISeriesCursor cursor)
    {
        IHistogramReader histograms = cursor.Histograms;
        while (histograms.MoveNext())
        {
            if (histograms.Read() is IntegerHistogram total)
            {
                yield return (histograms.TimestampNs / Timestamps.NsPerMillisecond, total);
            }
        }
    }

    /// <inheritdoc/>
    public void Write(SampleSink sink, SeriesHandle series, long timeMs, IntegerHistogram value) => sink.Add(series, timeMs, value);
}
