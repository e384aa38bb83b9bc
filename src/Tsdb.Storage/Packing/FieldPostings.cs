using Tsdb.Model.Labels;
using Tsdb.Model.Matching;
using Tsdb.Model.Reading;
using Tsdb.Model.Schema;
using Tsdb.Storage.Postings;
using MatchType = Tsdb.Model.Matching.MatchType; // System.IO has one too
using Text = System.Text.Encoding; // Tsdb.Codecs is a namespace here

namespace Tsdb.Storage.Packing;

/// <summary>Finds the series of a table's fields in label indexes, without those in packs. Safe for concurrent use.</summary>
/// <param name="table">The table.</param>
/// <param name="onTags">The conditions on its tags, with their names as written.</param>
internal sealed class FieldPostings(TableFields table, IReadOnlyList<LabelMatcher> onTags)
{
    private readonly SeriesNamespace[] _namespaces = SeriesNamespace.BothOf(table.Tenant);

    public TableFields Table => table;

    /// <summary>Returns the ascending series of a field that <see cref="Select"/> finds in an index; null to search for all.</summary>
    public Func<ILabelIndex, int, IEnumerable<uint>>? Listed { private get; init; }

    public SeriesNamespace NamespaceOf(RowField field) => _namespaces[field.IsTyped ? 1 : 0];

    /// <summary>Returns an upper bound of the series of the field that has the most, and that field. Reads no posting list.</summary>
    public (int Count, int Column) FindLargest(ILabelIndex index)
    {
        IPairReader reader = index.ReadPairs();
        (int Count, int Column) largest = default;
        foreach (SeriesNamespace space in _namespaces)
        {
            uint name = reader.FindName(Text.UTF8.GetBytes(space.Stored(LabelNames.MetricName)));
            int? maxCount = null;
            for (int column = 0; column < table.Fields.Length && name != IPairReader.None; column++)
            {
                RowField field = table.Fields[column];
                if (field.IsTyped == space.IsTyped && reader.FindPair(name, Text.UTF8.GetBytes(field.MetricName)) is not IPairReader.None and uint pair)
                {
                    maxCount ??= new SeriesSearch(index, reader, [.. Stored(space, onTags)], CancellationToken.None).MaxCount;
                    int count = Math.Min(maxCount.Value, reader.CountPostings(pair));
                    largest = count > largest.Count ? (count, column) : largest;
                }
            }
        }

        reader.Complete();
        return largest;
    }

    /// <summary>Replaces the contents of a buffer by the ascending series of a field.</summary>
    public void Select(ILabelIndex index, int column, PostingBuffer series, CancellationToken cancellationToken)
    {
        if (Listed is not null)
        {
            series.Clear();
            foreach (uint listed in Listed(index, column))
            {
                series.Add(listed);
            }

            return;
        }

        RowField field = table.Fields[column];
        LabelMatcher[] matchers =
            [new(MatchType.Equal, LabelNames.MetricName, field.MetricName), new(MatchType.Equal, SchemaNames.FieldLabel, field.FieldLabel), .. onTags];
        IPairReader reader = index.ReadPairs();
        new SeriesSearch(index, reader, [.. Stored(NamespaceOf(field), matchers)], cancellationToken).Select(series);
        reader.Complete();
    }

    private static IEnumerable<LabelMatcher> Stored(SeriesNamespace space, IReadOnlyList<LabelMatcher> matchers) =>
        matchers.Select(matcher => matcher.WithName(space.Stored(matcher.Name)));
}
