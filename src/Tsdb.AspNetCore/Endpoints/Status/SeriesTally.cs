using System.Runtime.InteropServices;
using Tsdb.AspNetCore.Queries;
using Tsdb.Model.Labels;
using Tsdb.Model.Reading;
using Tsdb.Model.Time;
using Text = System.Text.Encoding; // Tsdb.Codecs is a namespace here

namespace Tsdb.AspNetCore.Endpoints.Status;

/// <summary>Counts how many of the selected series have each value of each label. Its memory is charged to a query.</summary>
internal sealed class SeriesTally
{
    private const int BytesPerEntry = 160; // a string or a label set, with its entries in a table and a sorted list

    private readonly Dictionary<string, Dictionary<string, long>> _valuesByLabel = [];
    private long _seriesCount;

    /// <summary>Counts each series of some sources once, also if several selections have it.</summary>
    public static SeriesTally Of(ISeriesSource[] sources, IReadOnlyList<SeriesSelection> selections, RunningQuery running)
    {
        var tally = new SeriesTally();
        HashSet<(int Source, LabelSet Labels)>? seen = selections.Count > 1 ? [] : null; // one cursor returns each series once
        foreach (((int index, ISeriesSource source), SeriesSelection selection) in sources.Index().SelectMany(_ => selections, ValueTuple.Create))
        {
            using ISeriesCursor cursor = source.Select(selection with { LabelsOnly = true, Limit = int.MaxValue }, running.Stop);
            while (cursor.MoveNext())
            {
                running.Stop.ThrowIfCancellationRequested();
                selection.GiveWay?.Invoke(running.Stop);
                var labels = LabelSet.FromTrusted(cursor.Labels);
                if (seen?.Add((index, labels)) == false)
                {
                    continue;
                }

                running.Memory.Take(seen is null ? 0 : cursor.Labels.Length + BytesPerEntry);
                tally.Add(labels, running);
            }
        }

        return tally;
    }

    /// <summary>Returns the totals, and the <paramref name="limit"/> largest entries of each list.</summary>
    public Cardinality Rank(TimeRange range, int limit, string? focusLabel)
    {
        Dictionary<string, NameCount[]> topValues =
            _valuesByLabel.ToDictionary(label => label.Key, label => Top(label.Value.Select(value => new NameCount(value.Key, value.Value))));
        NameCount[] valueCounts = TopLabels(values => values.Count);
        long pairCount = _valuesByLabel.Values.Sum(values => (long)values.Count);
        return new Cardinality(
            new HeadStats(_seriesCount, pairCount, ChunkCount: 0, Timestamps.ToMilliseconds(range.MinTimeNs), Timestamps.ToMilliseconds(range.MaxTimeNs)),
            topValues.GetValueOrDefault(LabelNames.MetricName, []),
            valueCounts,
            TopLabels(values => values.Sum(value => Text.UTF8.GetByteCount(value.Key) * value.Value)),
            Top(topValues.SelectMany(label => label.Value.Select(value => value with { Name = $"{label.Key}={value.Name}" }))),
            BlockStats: null)
        {
            TotalSeries = _seriesCount,
            TotalLabelValuePairs = _valuesByLabel.Values.Sum(values => values.Values.Sum()),
            SeriesCountByLabelName = TopLabels(values => values.Values.Sum()),
            SeriesCountByFocusLabelValue = topValues.GetValueOrDefault(focusLabel ?? "", []),
            Labels = [.. valueCounts.Select(label => new LabelCount(label.Name, label.Value, topValues[label.Name]))],
        };

        NameCount[] TopLabels(Func<Dictionary<string, long>, long> measure) =>
            Top(_valuesByLabel.Select(label => new NameCount(label.Key, measure(label.Value))));

        NameCount[] Top(IEnumerable<NameCount> counts) =>
            [.. counts.OrderByDescending(count => count.Value).ThenBy(count => count.Name, StringComparer.Ordinal).Take(limit)];
    }

    private void Add(LabelSet series, RunningQuery running)
    {
        _seriesCount++;
        foreach (Label label in series)
        {
            if (!_valuesByLabel.TryGetValue(label.Name, out Dictionary<string, long>? values))
            {
                running.Memory.Take((sizeof(char) * label.Name.Length) + (2 * BytesPerEntry));
                _valuesByLabel[label.Name] = values = [];
            }

            CollectionsMarshal.GetValueRefOrAddDefault(values, label.Value, out bool isKnown)++;
            if (!isKnown)
            {
                running.Memory.Take((sizeof(char) * (label.Name.Length + label.Value.Length)) + BytesPerEntry);
            }
        }
    }
}
