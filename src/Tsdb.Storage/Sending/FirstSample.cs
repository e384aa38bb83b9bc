using Tsdb.Model.Labels;
using Tsdb.Model.Matching;
using Tsdb.Model.Reading;
using Tsdb.Model.Time;
using Tsdb.Storage.Replication;

namespace Tsdb.Storage.Sending;

/// <summary>The first stored sample of a series in a range, by which a sender skips the times without samples.</summary>
/// <param name="Series">Its labels as written.</param>
/// <param name="TimeNs">Its time.</param>
internal readonly record struct FirstSample(LabelSet Series, long TimeNs)
{
    /// <summary>Returns one for each series that has a sample. Corrupt samples are skipped, and reported when they are to be sent.</summary>
    public static IEnumerable<FirstSample> In(IEnumerable<ISeriesSource> sources, CoveredRange covered, CancellationToken cancellationToken) =>
        In(sources, covered.Series.Matchers, covered.Range, cancellationToken);

    /// <summary>Returns one for each matching series that has a sample in a range.</summary>
    public static IEnumerable<FirstSample> In(
        IEnumerable<ISeriesSource> sources, IReadOnlyList<LabelMatcher> matchers, TimeRange range, CancellationToken cancellationToken)
    {
        var selection = new SeriesSelection(matchers, range) { AsWritten = true, Ends = new(1, FromEnd: false), Notes = new() };
        foreach (ISeriesSource source in range.IsEmpty ? [] : sources)
        {
            using ISeriesCursor cursor = source.Select(selection, cancellationToken);
            while (cursor.MoveNext())
            {
                long? floatNs = cursor.Columns.ReadSamples().Select(sample => (long?)sample.TimestampNs).FirstOrDefault();
                long? opaqueNs = cursor.Histograms is var opaque && opaque.MoveNext() ? opaque.TimestampNs : null;
                if ((floatNs is null || opaqueNs < floatNs ? opaqueNs : floatNs) is { } timeNs)
                {
                    yield return new FirstSample(LabelSet.FromTrusted(cursor.Labels), timeNs);
                }
            }
        }
    }

    /// <summary>Returns the part of a range before the earliest of its first samples, which may be empty or all of it.</summary>
    public static TimeRange GapBefore(IEnumerable<FirstSample> firsts, TimeRange range) =>
        firsts.Min(first => (long?)first.TimeNs) is { } firstNs ? range with { MaxTimeNs = firstNs - 1 } : range;
}
