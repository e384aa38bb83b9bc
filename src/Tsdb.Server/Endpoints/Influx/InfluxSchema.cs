using System.Text;
using System.Text.RegularExpressions;
using Tsdb.Model.Labels;
using Tsdb.Model.Matching;
using Tsdb.Model.Reading;
using Tsdb.Model.Time;
using MatchType = Tsdb.Model.Matching.MatchType; // System.IO has one too

namespace Tsdb.Server.Endpoints.Influx;

/// <summary>Executes <c>SHOW MEASUREMENTS</c> and similar statements against the stored series.</summary>
/// <remarks>
/// Each metric appears as a measurement with the single field <c>value</c>. A measurement requested by name also covers its fields, which are the metrics named
/// <c>measurement_field</c>.
/// </remarks>
/// <param name="source">The series.</param>
/// <param name="memory">Accounts for the memory of collected names.</param>
/// <param name="stop">Cancels the statement.</param>
internal sealed class InfluxSchema(ISeriesSource source, IMemoryAccount memory, CancellationToken stop)
{
    private const int BytesPerName = 100; // overhead of a set entry

    /// <summary>Executes a statement.</summary>
    /// <param name="statement">The statement.</param>
    /// <param name="databaseLabel">The required value of the label <c>db</c>; null if databases are not labels or none is named.</param>
    public InfluxResult Read(InfluxStatement statement, string? databaseLabel)
    {
        var selection = new SeriesSelection(Matchers(statement, databaseLabel), TimeRange.All) { Memory = memory };
        return statement.Kind switch
        {
            InfluxStatementKind.ShowMeasurements => One("measurements", "name", Names(selection).Take(statement.Limit)),
            InfluxStatementKind.ShowFieldKeys => new InfluxResult(
                [.. Names(selection).Take(statement.Limit).Select(name => new InfluxTable(name, ["fieldKey", "fieldType"], [["value", "float"]]))]),
            InfluxStatementKind.ShowSeries => One(
                null, "key", Collect(selection, labels => [Key(labels)]).SelectMany(entry => entry.Value).Take(statement.Limit)),
            InfluxStatementKind.ShowTagKeys => Tables(
                Collect(selection, labels => Tags(labels).Select(tag => tag.Name)), ["tagKey"], statement.Limit, key => [key]),
            _ => Tables(
                Collect(selection, labels => Tags(labels).Where(tag => IsWanted(statement, tag)).Select(tag => $"{tag.Name}\0{tag.Value}")),
                ["key", "value"],
                statement.Limit,
                pair => [.. pair.Split('\0', 2)]),
        };
    }

    private static bool IsWanted(InfluxStatement statement, Label tag) => statement.TagKeys.Count == 0 || statement.TagKeys.Contains(tag.Name);

    private static IReadOnlyList<LabelMatcher> Matchers(InfluxStatement statement, string? databaseLabel)
    {
        var matchers = new List<LabelMatcher>();
        if (databaseLabel is not null)
        {
            matchers.Add(new LabelMatcher(MatchType.Equal, InfluxDeletion.DatabaseLabel, databaseLabel));
        }

        if (statement.Measurement is { } measurement)
        {
            matchers.Add(new LabelMatcher(MatchType.Matches, LabelNames.MetricName, $"{Regex.Escape(measurement)}(_.+)?"));
        }

        return matchers;
    }

    private static InfluxResult One(string? name, string column, IEnumerable<string> rows) =>
        rows.Select(row => (object[])[row]).ToArray() is { Length: > 0 } all ? new InfluxResult([new InfluxTable(name, [column], all)]) : InfluxResult.Empty;

    private static InfluxResult Tables(SortedDictionary<string, SortedSet<string>> found, string[] columns, int limit, Func<string, object[]> row) => new(
        [.. found.Where(entry => entry.Value.Count > 0).Select(entry => new InfluxTable(entry.Key, columns, [.. entry.Value.Take(limit).Select(row)]))]);

    private static IEnumerable<Label> Tags(LabelSet labels) => labels.Where(label => label.Name != LabelNames.MetricName);

    // The series key in line-protocol style. Unescaped, because it is only displayed.
    private static string Key(LabelSet labels)
    {
        var key = new StringBuilder(labels[LabelNames.MetricName]);
        foreach (Label tag in Tags(labels))
        {
            key.Append(',').Append(tag.Name).Append('=').Append(tag.Value);
        }

        return key.ToString();
    }

    private IReadOnlyList<string> Names(SeriesSelection selection) => source.LabelValues(LabelNames.MetricName, selection, stop);

    // Collects the distinct strings extracted from the series of each metric.
    private SortedDictionary<string, SortedSet<string>> Collect(SeriesSelection selection, Func<LabelSet, IEnumerable<string>> extract)
    {
        var found = new SortedDictionary<string, SortedSet<string>>(StringComparer.Ordinal);
        using ISeriesCursor cursor = source.Select(selection, stop);
        while (cursor.MoveNext())
        {
            stop.ThrowIfCancellationRequested();
            var labels = LabelSet.FromTrusted(cursor.Labels);
            string name = labels[LabelNames.MetricName];
            if (!found.TryGetValue(name, out SortedSet<string>? texts))
            {
                found.Add(name, texts = new SortedSet<string>(StringComparer.Ordinal));
            }

            foreach (string text in extract(labels))
            {
                if (texts.Add(text))
                {
                    memory.Take((2L * text.Length) + BytesPerName);
                }
            }
        }

        return found;
    }
}
