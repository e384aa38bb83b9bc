using Tsdb.Embedded.Charts.Points;
using Tsdb.Embedded.Charts.Requests;
using Tsdb.Model.Labels;
using Tsdb.Model.Matching;
using Tsdb.Model.Reading;
using Tsdb.Model.Time;

namespace Tsdb.Embedded.Charts.PromQl;

/// <summary>Reads the stored samples of a selector once, for their points and their figures. Not thread-safe.</summary>
internal sealed class SelectorScan(ChartContext context, IReadOnlyList<LabelMatcher> matchers, Thinning thinning)
{
    private const int RunsPerPause = 64;

    private long[] _timesNs = [];
    private double[] _values = [];
    private long _sampleCount;
    private int _runCount;

    /// <summary>Set if only the last samples of each series are needed.</summary>
    public int? LastSamples { get; init; }

    /// <summary>True if only times matter: a native histogram is a sample too, and any series up to the limit will do.</summary>
    public bool IsForTimes { get; init; }

    /// <summary>True once a series has had a native histogram.</summary>
    public bool HasHistograms { get; private set; }

    public Chart Read(int limit)
    {
        var notes = ReadingNotes.OfQuery(context.Parameters.AllowsPartial ?? context.Options.AllowPartialResults);
        SeriesSelection selection = SelectionOf(context, matchers, thinning.Range) with
        {
            Notes = notes,
            Ends = LastSamples is { } count ? new SampleEnds(count, FromEnd: true) : null,
            WantsSummaries = LastSamples is null,
        };
        List<(LabelSet Labels, ChartSeries Series)> found = [];
        using ISeriesCursor cursor = context.Database.RecordedSource.Select(selection, context.Stop);
        HashSet<LabelSet>? first = cursor.CountEstimate > limit && !IsForTimes ? FirstOf(selection, limit) : null;
        while ((first is not null || found.Count <= limit) && cursor.MoveNext())
        {
            context.GiveWay();
            var labels = LabelSet.FromTrusted(cursor.Labels);
            if (first?.Contains(labels) != false && Reduce(cursor, labels) is { TimesNs: not [] } series)
            {
                found.Add((labels, series));
            }
        }

        return new Chart([.. found.OrderBy(one => one.Labels).Take(limit).Select(one => one.Series)])
        {
            IsTruncated = found.Count > limit || first?.Count > limit,
            RowCount = _sampleCount,
            Warnings = notes.Warnings,
            Infos = notes.Infos,
        };
    }

    public static SeriesSelection SelectionOf(ChartContext context, IReadOnlyList<LabelMatcher> matchers, TimeRange range) =>
        new([.. context.Parameters.Scope?.Restrict(matchers) ?? matchers], range) { Memory = context.Memory, GiveWay = context.Parameters.GiveWay };

    // Returns one more than the limit, if there are more. Only their samples are decoded.
    private HashSet<LabelSet> FirstOf(SeriesSelection selection, int limit)
    {
        selection = selection with { LabelsOnly = true, Limit = limit + 1, Ends = null, WantsSummaries = false };
        using ISeriesCursor cursor = context.Database.SeriesSource.Select(selection, context.Stop);
        SortedSet<LabelSet> first = [];
        while (cursor.MoveNext())
        {
            context.GiveWay();
            if (first.Add(LabelSet.FromTrusted(cursor.Labels)) && first.Count > selection.Limit)
            {
                first.Remove(first.Max!);
            }
        }

        return [.. first];
    }

    private ChartSeries Reduce(ISeriesCursor cursor, LabelSet labels)
    {
        var reducer = new RowReducer(thinning, context.Memory);
        for (IColumnReader runs = cursor.Columns; runs.MoveNext();)
        {
            int count = runs.Current.Count;
            _sampleCount += count;
            if (++_runCount % RunsPerPause == 0)
            {
                context.GiveWay();
            }

            if (!reducer.TryAdd(runs.Current))
            {
                (_timesNs, _values) = count > _values.Length ? (new long[2 * count], new double[2 * count]) : (_timesNs, _values);
                runs.Read(_timesNs, _values);
                reducer.Add(_timesNs.AsSpan(0, count), _values.AsSpan(0, count));
            }
        }

        IHistogramReader? histograms = cursor.MayHaveHistograms ? cursor.Histograms : null;
        while ((IsForTimes || !HasHistograms) && histograms?.MoveNext() == true)
        {
            HasHistograms = true;
            reducer.Add(histograms.TimestampNs, 0);
        }

        if (thinning.TakesMeans)
        {
            reducer.Thin();
        }

        return reducer.Finish(new ChartSeries([.. labels]) { IsOfSamples = true });
    }
}
