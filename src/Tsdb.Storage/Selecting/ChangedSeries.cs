using Tsdb.Model.Labels;
using Tsdb.Model.Reading;
using Tsdb.Model.Schema;
using Tsdb.Model.Time;
using Tsdb.Storage.Packing;
using Tsdb.Storage.Postings;
using Text = System.Text.Encoding; // Tsdb.Codecs is a namespace here

namespace Tsdb.Storage.Selecting;

/// <summary>Presents what was written to a table as sources of rows. It reads no posting list, so its cost does not depend on the other series.</summary>
internal static class ChangedSeries
{
    private const int SeriesAtOnce = 1 << 14; // bounds the memory of a listing, whatever the number of fields

    /// <summary>Returns sources that together have the given times of the given series. Those of other fields are left out.</summary>
    /// <param name="snapshot">Has the samples.</param>
    /// <param name="table">The fields.</param>
    /// <param name="written">The times, by shard and slot.</param>
    public static IEnumerable<(FieldPostings Postings, LooseSource[] Sources)> Of(
        SourceSnapshot snapshot, TableFields table, Dictionary<uint, TimeRange>[] written)
    {
        foreach ((int Shard, uint Slot)[] part in written.SelectMany((own, shard) => own.Keys.Order().Select(slot => (shard, slot))).Chunk(SeriesAtOnce))
        {
            Dictionary<ILabelIndex, ILookup<int, uint>> byColumn = [];
            var postings = new FieldPostings(table, []) { Listed = (index, column) => byColumn[index][column] };
            List<LooseSource> sources = [];
            foreach (IGrouping<int, uint> shard in part.GroupBy(series => series.Shard, series => series.Slot))
            {
                LooseSource whole = SnapshotSeries.Of(snapshot, shard.Key, notes: null);
                byColumn[whole.Index] = shard.ToLookup(ColumnsOf(postings, whole.Index.ReadPairs()));
                sources.Add(whole.Within(slot => written[shard.Key][slot]));
            }

            yield return (postings, [.. sources]);
        }
    }

    // The result returns the column of a series, or -1.
    private static Func<uint, int> ColumnsOf(FieldPostings postings, IPairReader labels)
    {
        Dictionary<(uint Metric, uint Field), int> columns = [];
        HashSet<(uint Metric, uint Field)> names = [];
        foreach ((int column, RowField field) in postings.Table.Fields.Index())
        {
            SeriesNamespace space = postings.NamespaceOf(field);
            (uint metricName, uint fieldName) = (NameOf(space, LabelNames.MetricName), NameOf(space, SchemaNames.FieldLabel));
            (uint metric, uint label) = (PairOf(metricName, field.MetricName), PairOf(fieldName, field.FieldLabel));
            if (metric != IPairReader.None && (label != IPairReader.None || field.FieldLabel is ""))
            {
                columns[(metric, label)] = column;
                names.Add((metricName, fieldName));
            }
        }

        return series =>
        {
            foreach ((uint metricName, uint fieldName) in names)
            {
                if (columns.TryGetValue((labels.PairOf(series, metricName), labels.PairOf(series, fieldName)), out int column))
                {
                    return column;
                }
            }

            return -1;
        };

        uint NameOf(SeriesNamespace space, string name) => labels.FindName(Text.UTF8.GetBytes(space.Stored(name)));

        uint PairOf(uint name, string value) => name == IPairReader.None ? name : labels.FindPair(name, Text.UTF8.GetBytes(value));
    }
}
