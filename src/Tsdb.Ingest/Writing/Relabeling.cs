using Tsdb.Ingest.SeriesKeys;
using Tsdb.Model.Labels;
using Tsdb.Model.Placement;
using Tsdb.Model.Writing;

namespace Tsdb.Ingest.Writing;

/// <summary>Applies the server's relabeling to pushed series. Thread-safe.</summary>
/// <param name="rules">Returns the new labels, or null to drop the series. The results are cached, so they may depend only on the labels.</param>
/// <param name="merges">Reports series that become equal.</param>
internal sealed class Relabeling(Func<LabelSet, LabelSet?> rules, MergeDetector merges)
{
    public MergeDetector Merges => merges;

    /// <summary>Adds samples that share a timestamp to a batch, and returns how many were left out because their series is dropped.</summary>
    public static int AddKept(WriteBatch batch, ReadOnlySpan<SeriesHandle> series, long timestampNs, ReadOnlySpan<double> values)
    {
        if (NoSeries.AreStored(series))
        {
            batch.Add(series, timestampNs, values);
            return 0;
        }

        int before = batch.Count;
        for (int i = 0; i < series.Length; i++)
        {
            if (series[i].IsStored())
            {
                batch.Add(series[i], timestampNs, values[i]);
            }
        }

        return series.Length - (batch.Count - before);
    }

    /// <summary>Relabels a series, and checks the result.</summary>
    /// <param name="canonical">Its labels; empty on return if it is dropped.</param>
    /// <param name="limits">The label limits.</param>
    /// <returns>Why the result is rejected; null if it is not.</returns>
    public string? Apply(scoped ref ReadOnlySpan<byte> canonical, SeriesLimits limits)
    {
        canonical = rules(LabelSet.FromTrusted(canonical)) is { } kept ? kept.Canonical : [];
        SeriesFault fault = canonical.IsEmpty ? SeriesFault.None : Check(canonical, limits);
        return fault == SeriesFault.None ? null : $"after relabeling, {SeriesFaultText.Reason(fault, limits)}";
    }

    private static SeriesFault Check(ReadOnlySpan<byte> canonical, SeriesLimits limits)
    {
        int count = 0;
        for (ReadOnlySpan<byte> rest = canonical; !rest.IsEmpty; count++)
        {
            LabelView label = CanonicalLabels.TakeFirst(ref rest);
            if (label.Name.Length > limits.MaxLabelNameBytes || label.Value.Length > limits.MaxLabelValueBytes)
            {
                return label.Name.Length > limits.MaxLabelNameBytes ? SeriesFault.LabelNameTooLong : SeriesFault.LabelValueTooLong;
            }
        }

        return count > limits.MaxLabels ? SeriesFault.TooManyLabels
            : CanonicalLabels.ValueOf(canonical, LabelNames.MetricNameUtf8).IsEmpty ? SeriesFault.MissingMetricName
            : SeriesFault.None;
    }
}
