using Tsdb.Model.Labels;
using Tsdb.Model.Matching;
using Tsdb.Model.Schema;
using Tsdb.Model.Time;
using Point = (Tsdb.Model.Labels.LabelSet Series, long TimestampNs);

namespace Tsdb.Model.Reading;

/// <summary>Reads the samples at some series and times, with one selection that narrows a given one. Those that do not exist are omitted.</summary>
internal static class SamplesAt
{
    /// <summary>Returns floats.</summary>
    public static Dictionary<Point, FieldValue> Floats(ISeriesSource source, List<Point> points, SeriesSelection within, CancellationToken cancellationToken) =>
        Read(source, points, within, cursor => cursor.Columns.ReadSamples().Select(one => (one.TimestampNs, FieldValue.From(one.Value))), cancellationToken);

    /// <summary>Returns exact integers, or the strings in their place. A colocated copy is found by the labels of its float.</summary>
    public static Dictionary<Point, FieldValue> Values(ISeriesSource source, List<Point> points, SeriesSelection within, CancellationToken cancellationToken) =>
        Read(source, points, within, CopiesOf, cancellationToken);

    /// <summary>Returns the strings and exact integers of a cursor's current series.</summary>
    public static IEnumerable<(long TimestampNs, FieldValue Value)> ValuesOf(ISeriesCursor cursor)
    {
        for (IHistogramReader values = cursor.Histograms; values.MoveNext();)
        {
            yield return (values.TimestampNs, OpaqueValue.Decode(values.Encoded));
        }
    }

    private static IEnumerable<(long TimestampNs, FieldValue Value)> CopiesOf(ISeriesCursor cursor)
    {
        for (IHistogramReader values = cursor.Histograms; values.MoveNext();)
        {
            yield return (values.TimestampNs, OpaqueValue.Decode(values.ShadowedInteger.IsEmpty ? values.Encoded : values.ShadowedInteger));
        }
    }

    private static Dictionary<Point, FieldValue> Read(
        ISeriesSource source,
        List<Point> points,
        SeriesSelection within,
        Func<ISeriesCursor, IEnumerable<(long TimestampNs, FieldValue Value)>> read,
        CancellationToken cancellationToken)
    {
        Dictionary<Point, FieldValue> found = [];
        if (points is [])
        {
            return found;
        }

        HashSet<Point> wanted = [.. points];
        HashSet<LabelSet> series = [.. points.Select(point => point.Series)];
        IEnumerable<LabelMatcher> common = series.SelectMany(labels => labels).GroupBy(label => label.Name, label => label.Value)
            .Where(values => values.Count() == series.Count).Select(values => LabelMatcher.OneOf(values.Key, values.Distinct()));
        var range = new TimeRange(points.Min(point => point.TimestampNs), points.Max(point => point.TimestampNs));
        using ISeriesCursor cursor = source.Select(within with { Matchers = [.. within.Matchers, .. common], Range = range }, cancellationToken);
        while (cursor.MoveNext())
        {
            LabelSet labels = ColocatedCopies.Contains(cursor.Labels) ? ColocatedCopies.FloatOf(cursor.Labels) : LabelSet.FromTrusted(cursor.Labels);
            foreach ((long timestampNs, FieldValue value) in series.Contains(labels) ? read(cursor) : [])
            {
                if (wanted.Contains((labels, timestampNs)))
                {
                    found[(labels, timestampNs)] = value;
                }
            }
        }

        return found;
    }
}
