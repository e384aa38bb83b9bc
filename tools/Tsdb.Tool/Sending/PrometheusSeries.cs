using System.Runtime.CompilerServices;
using Tsdb.Import.Exposition;
using Tsdb.Model.Labels;
using Tsdb.Tool.PrometheusData;
using Entry = Tsdb.Tool.PrometheusData.SampleSeries.Entry;

namespace Tsdb.Tool.Sending;

/// <summary>The series of a Prometheus data directory as an import stores them: with the bounds of scrapes, and without what is collected twice.</summary>
/// <param name="folder">The directory; owned by the caller.</param>
/// <param name="destination">Where they go.</param>
/// <param name="keepsBounds">True to leave <c>le</c> and <c>quantile</c> as they are.</param>
internal sealed class PrometheusSeries(PrometheusFolder folder, IStoredTimes destination, bool keepsBounds)
{
    // The series that are compared with the destination in one read. Their labels limit the length of its selector.
    private const int BatchSamples = 500_000;
    private const int BatchLabelBytes = 24 << 10;

    // The latest time that has nanoseconds in 64 bits. The destination rejects the samples beyond it.
    private const long MaxTimeMs = long.MaxValue / 1_000_000;
    private const long MaxSpacingMs = 3_600_000;
    private const long LoneSpacingMs = 60_000;

    /// <summary>The samples that were left out, because the destination has their time.</summary>
    public long Overlapping { get; private set; }

    /// <summary>The series whose bound was given another spelling.</summary>
    public long Respelled { get; private set; }

    /// <summary>Reads the series that have samples to store. Used once.</summary>
    public async IAsyncEnumerable<(LabelSet Labels, ReadOnlyMemory<Entry> Samples)> ReadAsync([EnumeratorCancellation] CancellationToken cancellationToken)
    {
        while (ReadBatch() is [_, ..] batch)
        {
            Dictionary<LabelSet, List<long>> stored = await destination.ReadTimesAsync(
                batch.SelectMany(series => (LabelSet[])[series.Written, series.Scraped]).ToHashSet(),
                Math.Clamp(batch.Min(series => series.Samples[0].TimeMs), MaxSpacingMs - MaxTimeMs, MaxTimeMs) - MaxSpacingMs,
                Math.Clamp(batch.Max(series => series.Samples[^1].TimeMs), -MaxTimeMs, MaxTimeMs - MaxSpacingMs) + MaxSpacingMs,
                cancellationToken);
            foreach ((LabelSet Labels, ReadOnlyMemory<Entry> Samples) series in batch.Select(one => Merge(one, stored)).Where(one => !one.Samples.IsEmpty))
            {
                yield return series;
            }
        }
    }

    // Two servers scrape a target at different offsets, so that their samples are at most half an interval apart. With samples at 0, 15, 30 and 45 s in
    // the directory and at 20 and 35 s in the destination, the one at 30 s is left out, and so is the one at 45 s. Those before 20 s all stay.
    private static bool IsCollectedTwice(Entry[] samples, int index, List<long> collected)
    {
        long timeMs = samples[index].TimeMs;
        int next = ~collected.BinarySearch(timeMs);
        if (next == 0)
        {
            return false;
        }

        long beforeMs = index > 0 ? timeMs - samples[index - 1].TimeMs : MaxSpacingMs;
        long afterMs = index + 1 < samples.Length ? samples[index + 1].TimeMs - timeMs : MaxSpacingMs;
        long spacingMs = samples.Length == 1 ? LoneSpacingMs : Math.Min(Math.Min(beforeMs, afterMs), MaxSpacingMs);
        long distanceMs = Math.Min(timeMs - collected[next - 1], next < collected.Count ? collected[next] - timeMs : long.MaxValue);
        return distanceMs < 0.75 * spacingMs;
    }

    private List<Source> ReadBatch()
    {
        var batch = new List<Source>();
        (long samples, long labelBytes) = (0, 0);
        while (samples < BatchSamples && labelBytes < BatchLabelBytes && folder.MoveNext())
        {
            var labels = LabelSet.FromTrusted(folder.Labels.Span);
            batch.Add(new Source(labels, keepsBounds ? labels : ScrapedBounds.Spell(labels), folder.Samples.Entries.ToArray()));
            samples += folder.Samples.Count;
            labelBytes += folder.Labels.Length;
        }

        return batch;
    }

    private (LabelSet Labels, ReadOnlyMemory<Entry> Samples) Merge(Source source, Dictionary<LabelSet, List<long>> stored)
    {
        List<long> scraped = stored.GetValueOrDefault(source.Scraped) ?? [];
        List<long> written = (source.Written == source.Scraped ? null : stored.GetValueOrDefault(source.Written)) ?? [];

        // Only the old spelling is in use if its sender continues by remote write, or an earlier release has imported it.
        bool keepsSpelling = written.Count > 0 && scraped.Count == 0;
        LabelSet labels = keepsSpelling ? source.Written : source.Scraped;
        Respelled += labels == source.Written ? 0 : 1;
        if (scraped.Count + written.Count == 0)
        {
            return (labels, source.Samples);
        }

        // A sample with the same time is that of an earlier import. Writing it again changes nothing, unless it is in the series of the other spelling.
        List<long> collected = [.. scraped.Concat(written).Except(source.Samples.Select(sample => sample.TimeMs)).Order()];
        HashSet<long> elsewhere = keepsSpelling ? [] : [.. written];
        Entry[] kept = [.. source.Samples.Where((sample, index) => !elsewhere.Contains(sample.TimeMs) && !IsCollectedTwice(source.Samples, index, collected))];
        Overlapping += source.Samples.Length - kept.Length;
        return (labels, kept);
    }

    private sealed record Source(LabelSet Written, LabelSet Scraped, Entry[] Samples);
}
