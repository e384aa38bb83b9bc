using Tsdb.Ingest.Writing;
using Tsdb.Model.Placement;
using Tsdb.Model.Reading;
using Tsdb.Model.Samples;
using Tsdb.Model.Time;

namespace Tsdb.Ingest.Otlp;

/// <summary>Running totals of floats. Stateless.</summary>
internal sealed class FloatTotalKind : ITotalKind<double>
{
    /// <summary>The only instance.</summary>
    public static FloatTotalKind Instance { get; } = new();

    /// <inheritdoc/>
    public bool TryAdd(double total, double delta, out double sum)
    {
        sum = total + delta;
        return true;
    }

    /// <inheritdoc/>
    public double ZeroOf(double delta) => 0;

    /// <inheritdoc/>
    public double AmountOf(double value) => value;

    /// <inheritdoc/>
    public int SizeOf(double value) => 1;

    /// <inheritdoc/>
    public bool IsStale(double value) => StalenessMarker.Is(value);

    /// <inheritdoc/>
    public IEnumerable<(long TimeMs, double Total)> Read(ISeriesCursor cursor)
    {
        IColumnReader columns = cursor.Columns;
        while (columns.MoveNext())
        {
            if (columns.Current.Kind != SampleKind.Float)
            {
                continue;
            }

            long[] timestampsNs = new long[columns.Current.Count];
            double[] values = new double[timestampsNs.Length];
            columns.Read(timestampsNs, values);
            for (int i = 0; i < values.Length; i++)
            {
                yield return (timestampsNs[i] / Timestamps.NsPerMillisecond, values[i]);
            }
        }
    }

    /// <inheritdoc/>
    public void Write(SampleSink sink, SeriesHandle series, long timeMs, double value) => sink.Add(series, timeMs, value);
}
