using Tsdb.Model.Histograms;
using Tsdb.Model.Reading;
using Tsdb.Model.Samples;

namespace Tsdb.AspNetCore.Endpoints.Read;

/// <summary>The latest sample of a series, for another Prometheus to scrape.</summary>
/// <param name="TimestampNs">Its time.</param>
/// <param name="Value">The float value; unused for a histogram.</param>
/// <param name="Histogram">The native histogram; null when it is a float.</param>
internal readonly record struct FederatedSample(long TimestampNs, double Value, NativeHistogram? Histogram)
{
    public bool IsStalenessMarker => Histogram?.IsStalenessMarker ?? StalenessMarker.Is(Value);

    /// <summary>The approximate memory use of the histogram.</summary>
    public long HeldBytes => Histogram is null ? 0 : HistogramCodec.MaxLengthOf(Histogram);

    /// <summary>Reads the latest sample of a cursor's series; null when it has none.</summary>
    /// <param name="cursor">A cursor positioned at the series.</param>
    /// <param name="times">A buffer for the timestamps of a run; grown as needed.</param>
    /// <param name="values">A buffer for the values, of the same length.</param>
    public static FederatedSample? LatestOf(ISeriesCursor cursor, ref long[] times, ref double[] values)
    {
        FederatedSample? latest = null;
        while (cursor.Columns.MoveNext())
        {
            int count = cursor.Columns.Current.Count;
            if (times.Length < count)
            {
                (times, values) = (new long[count], new double[count]);
            }

            cursor.Columns.Read(times, values);
            latest = new FederatedSample(times[count - 1], values[count - 1], null);
        }

        if (cursor.MayHaveHistograms)
        {
            IHistogramReader histograms = cursor.Histograms;
            while (histograms.MoveNext())
            {
                if (latest is null || histograms.TimestampNs >= latest.Value.TimestampNs)
                {
                    latest = new FederatedSample(histograms.TimestampNs, 0, histograms.Read());
                }
            }
        }

        return latest;
    }
}
