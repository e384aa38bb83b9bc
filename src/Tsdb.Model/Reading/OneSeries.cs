using Tsdb.Model.Labels;
using Tsdb.Model.Matching;
using Tsdb.Model.Samples;
using Tsdb.Model.Schema;
using MatchType = Tsdb.Model.Matching.MatchType;

namespace Tsdb.Model.Reading;

/// <summary>Reads the series that has exactly some labels, within a selection. Nothing is read until the result is enumerated.</summary>
internal static class OneSeries
{
    /// <summary>Returns its floats.</summary>
    public static IEnumerable<Sample> Floats(ISeriesSource source, LabelSet labels, SeriesSelection within, CancellationToken cancellationToken) =>
        Find(source, labels, within, cancellationToken).SelectMany(cursor => cursor.Columns.ReadSamples());

    /// <summary>Returns its strings and exact integers. A colocated copy is found by the labels of its float.</summary>
    public static IEnumerable<(long TimestampNs, FieldValue Value)> Values(
        ISeriesSource source, LabelSet labels, SeriesSelection within, CancellationToken cancellationToken) =>
        Find(source, labels, within, cancellationToken).SelectMany(ValuesAt);

    /// <summary>Returns the strings and exact integers of a cursor's current series.</summary>
    public static IEnumerable<(long TimestampNs, FieldValue Value)> ValuesAt(ISeriesCursor cursor)
    {
        for (IHistogramReader values = cursor.Histograms; values.MoveNext();)
        {
            yield return (values.TimestampNs, OpaqueValue.Decode(values.Encoded));
        }
    }

    private static IEnumerable<ISeriesCursor> Find(ISeriesSource source, LabelSet labels, SeriesSelection within, CancellationToken cancellationToken)
    {
        LabelMatcher[] matchers = [.. within.Matchers, .. labels.Select(label => new LabelMatcher(MatchType.Equal, label.Name, label.Value))];
        using ISeriesCursor cursor = source.Select(within with { Matchers = matchers }, cancellationToken);
        while (cursor.MoveNext())
        {
            if (cursor.Labels.SequenceEqual(labels.Canonical) || (ColocatedCopies.Contains(cursor.Labels) && ColocatedCopies.FloatOf(cursor.Labels) == labels))
            {
                yield return cursor;
                yield break;
            }
        }
    }
}
