using System.Runtime.CompilerServices;
using Tsdb.Model.Histograms;
using Tsdb.Model.Labels;
using Tsdb.Model.Reading;
using Tsdb.Model.Samples;

namespace Tsdb.Embedded;

/// <summary>Reads the selected series and their samples in batches. Thread-safe.</summary>
internal sealed class RawSampleReader(ISeriesSource source)
{
    // Each batch is read on the thread pool, so the caller neither blocks on disk I/O nor switches threads for every series.
    private const int SamplesPerBatch = 1 << 16;
    private const int SamplesPerHistogram = 64; // a histogram uses about as much memory as this many samples

    /// <summary>Streams the series that have samples in the range.</summary>
    public async IAsyncEnumerable<Series> SelectAsync(SeriesSelection selection, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        using ISeriesCursor cursor = source.Select(selection, cancellationToken);
        var collector = new SampleCollector();
        var batch = new List<Series>();
        bool hasMore = true;
        while (hasMore)
        {
            batch.Clear();
            hasMore = await Task.Run(() => ReadBatch(cursor, collector, batch, cancellationToken), cancellationToken).ConfigureAwait(false);
            foreach (Series series in batch)
            {
                yield return series;
            }
        }
    }

    private static bool ReadBatch(ISeriesCursor cursor, SampleCollector collector, List<Series> batch, CancellationToken cancellationToken)
    {
        int samples = 0;
        while (samples < SamplesPerBatch)
        {
            cancellationToken.ThrowIfCancellationRequested();
            if (!cursor.MoveNext())
            {
                return false;
            }

            Sample[] read = collector.Collect(cursor.Columns);
            HistogramSample[] histograms = SampleCollector.Collect(cursor.Histograms);
            if (read.Length + histograms.Length > 0)
            {
                batch.Add(new Series(LabelSet.FromTrusted(cursor.Labels), read) { Histograms = histograms });
                samples += read.Length + (histograms.Length * SamplesPerHistogram);
            }
        }

        return true;
    }
}
