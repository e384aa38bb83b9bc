using System.Runtime.CompilerServices;
using Tsdb.Model.Histograms;
using Tsdb.Model.Labels;
using Tsdb.Model.Placement;
using Tsdb.Model.Reading;
using Tsdb.Model.Samples;

namespace Tsdb.Embedded;

/// <summary>Reads the selected series and their samples in batches. Thread-safe.</summary>
internal sealed class RawSampleReader(ISeriesSource source)
{
    // Each batch is read on the thread pool, so the caller neither blocks on disk I/O nor switches threads for every series.
    private const int SamplesPerBatch = 1 << 16;
    private const int SamplesPerHistogram = 64; // a histogram uses about as much memory as this many samples

    /// <summary>Streams the series that have samples in the range, in parts of about a number of floats and of histograms.</summary>
    public async IAsyncEnumerable<Series> SelectAsync(SeriesSelection selection, int maxSamples, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        using ISeriesCursor cursor = source.Select(selection, cancellationToken);
        using IEnumerator<Series> parts = Read(cursor, maxSamples, cancellationToken).GetEnumerator();
        while (await Task.Run(() => ReadBatch(parts), cancellationToken).ConfigureAwait(false) is [_, ..] batch)
        {
            foreach (Series series in batch)
            {
                yield return series;
            }
        }
    }

    private static List<Series> ReadBatch(IEnumerator<Series> parts)
    {
        var batch = new List<Series>();
        for (long samples = 0; samples < SamplesPerBatch && parts.MoveNext();)
        {
            batch.Add(parts.Current);
            samples += parts.Current.Samples.Count + ((long)parts.Current.Histograms.Count * SamplesPerHistogram);
        }

        return batch;
    }

    private static IEnumerable<Series> Read(ISeriesCursor cursor, int maxSamples, CancellationToken cancellationToken)
    {
        var collector = new SampleCollector(MemoryBudget.Guest);
        while (cursor.MoveNext())
        {
            (IColumnReader? floats, IHistogramReader? others) = (cursor.Columns, null);
            do
            {
                cancellationToken.ThrowIfCancellationRequested();
                IReadOnlyList<Sample> read = floats is null ? [] : collector.Collect(floats, maxSamples);
                (floats, others) = floats is not null && read.Count < maxSamples ? (null, cursor.Histograms) : (floats, others);
                HistogramSample[] histograms = others is null ? [] : SampleCollector.Collect(others, maxSamples);
                others = histograms.Length < maxSamples ? null : others;
                if (read.Count + histograms.Length > 0)
                {
                    yield return new Series(LabelSet.FromTrusted(cursor.Labels), read) { Histograms = histograms };
                }
            }
            while (floats is not null || others is not null);
        }
    }
}
