using Google.Protobuf;
using Tsdb.Cluster.Following;
using Tsdb.Cluster.Protocol;
using Tsdb.Model.Exemplars;
using Tsdb.Model.Metadata;
using Tsdb.Model.Reading;
using Tsdb.Query.Distributed;
using Tsdb.Storage;
using Exemplar = Tsdb.Cluster.Protocol.Exemplar;

namespace Tsdb.Cluster.Reading;

/// <summary>Converts the requests and the results of reads to and from gRPC messages.</summary>
internal static class ReadMessages
{
    public const int PartBytes = 1 << 20;

    public static Selection ToMessage(SeriesSelection selection) => new()
    {
        Selector = Messages.ToMessage(selection.Matchers, selection.Range),
        ReachNs = selection.ReachNs,
        StepNs = selection.StepNs,
        LatestOnly = selection.LatestOnly,
        AsWritten = selection.AsWritten,
        IncludesRetained = selection.IncludesRetained,
        LabelsOnly = selection.LabelsOnly,
        Limit = selection.Limit,
        EndCount = selection.Ends?.Count ?? 0,
        FromEnd = selection.Ends is { FromEnd: true },
        Values = selection.ValueFilter is { } filter ? ToMessage(filter) : null,
        SummaryStepNs = selection.SummaryStepNs,
        SummarizesOnlyIntegers = selection.SummarizesOnlyIntegers,
    };

    public static SeriesSelection ToSelection(Selection message) => new(Messages.ToMatchers(message.Selector), Messages.ToRange(message.Selector))
    {
        ReachNs = message.ReachNs,
        StepNs = message.StepNs,
        LatestOnly = message.LatestOnly,
        AsWritten = message.AsWritten,
        IncludesRetained = message.IncludesRetained,
        LabelsOnly = message.LabelsOnly,
        Limit = message.Limit,
        Ends = message.EndCount > 0 ? new SampleEnds(message.EndCount, message.FromEnd) : null,
        ValueFilter = message.Values is { } values ? ToFilter(values) : null,
        SummaryStepNs = message.SummaryStepNs,
        SummarizesOnlyIntegers = message.SummarizesOnlyIntegers,
    };

    public static Cardinality ToMessage(SeriesCardinality found)
    {
        return new Cardinality
        {
            Series = found.SeriesCount,
            LabelPairs = found.LabelPairCount,
            Chunks = found.ChunkCount,
            MinTimeNs = found.MinTimeNs,
            MaxTimeNs = found.MaxTimeNs,
            SeriesByMetricName = { ByName(found.SeriesByMetricName) },
            ValuesByLabelName = { ByName(found.ValuesByLabelName) },
            BytesByLabelName = { ByName(found.BytesByLabelName) },
            SeriesByLabelPair = { ByName(found.SeriesByLabelPair) },
        };

        static Dictionary<string, long> ByName(IEnumerable<NamedCount> counts) =>
            counts.DistinctBy(count => count.Name).ToDictionary(count => count.Name, count => count.Count);
    }

    /// <summary>Combines the statistics of all groups. Groups share label values, so a count of distinct values is the largest of any group.</summary>
    public static SeriesCardinality Combine(Cardinality[] groups, int limit)
    {
        return new SeriesCardinality(
            groups.Sum(group => group.Series),
            groups.Max(group => group.LabelPairs),
            groups.Min(group => group.MinTimeNs),
            groups.Max(group => group.MaxTimeNs),
            Top(group => group.SeriesByMetricName, Enumerable.Sum),
            Top(group => group.ValuesByLabelName, Enumerable.Max),
            Top(group => group.BytesByLabelName, Enumerable.Sum),
            Top(group => group.SeriesByLabelPair, Enumerable.Sum))
        {
            ChunkCount = groups.Sum(group => group.Chunks),
        };

        NamedCount[] Top(Func<Cardinality, IEnumerable<KeyValuePair<string, long>>> list, Func<IEnumerable<long>, long> combine) =>
        [
            .. groups.SelectMany(list).GroupBy(count => count.Key, count => count.Value, (name, counts) => new NamedCount(name, combine(counts)))
                .OrderByDescending(count => count.Count).ThenBy(count => count.Name, StringComparer.Ordinal).Take(limit),
        ];
    }

    /// <summary>Converts the results of a query's parts: first the early ones, which are null if they failed, and then the one at index 0.</summary>
    public static IEnumerable<ShardReadPart> PartsOf(PartResult?[] results) => Split(
        Enumerable.Range(1, results.Length - 1).Append(0)
            .SelectMany(index => results[index]?.Chunks.SelectMany(Slices) ?? [], (index, bytes) => (index, bytes)),
        (part, chunk) =>
        {
            if (chunk.index == 0)
            {
                part.Content.Add(chunk.bytes);
            }
            else
            {
                part.Early.Add(new EarlyChunk { Part = chunk.index - 1, Content = chunk.bytes });
            }
        },
        chunk => chunk.bytes.Length);

    public static IEnumerable<ShardReadPart> PartsOf(IEnumerable<string> texts) =>
        Split(texts.Select(ByteString.CopyFromUtf8), (part, text) => part.Content.Add(text), text => text.Length + 2);

    public static IEnumerable<ShardReadPart> PartsOf(IEnumerable<MetricMetadata> families) =>
        Split(families.Select(Messages.ToMessage), (part, family) => (part.Extras ??= new()).Families.Add(family), family => family.CalculateSize());

    public static IEnumerable<ShardReadPart> PartsOf(IEnumerable<SeriesExemplars> series) => Split(
        series.SelectMany(found => found.Exemplars, (found, exemplar) => new Exemplar
        {
            Series = ByteString.CopyFrom(found.Series.Canonical),
            Labels = ByteString.CopyFrom(exemplar.Labels.Canonical),
            TimeNs = exemplar.TimestampNs,
            Value = exemplar.Value,
        }),
        (part, exemplar) => (part.Extras ??= new()).Exemplars.Add(exemplar),
        exemplar => exemplar.CalculateSize());

    private static ValueSet ToMessage(ValueFilter filter) => new()
    {
        Bounds = { filter.Intervals.SelectMany(interval => new[] { interval.Min, interval.Max }) },
        Encoded = { filter.Encoded.Select(value => ByteString.CopyFrom(value)) },
    };

    private static ValueFilter ToFilter(ValueSet values) =>
        new([.. values.Bounds.Chunk(2).Select(bounds => (bounds[0], bounds[^1]))], [.. values.Encoded.Select(value => value.ToByteArray())]);

    private static IEnumerable<ByteString> Slices(byte[] chunk)
    {
        for (int start = 0; start < chunk.Length; start += PartBytes)
        {
            yield return UnsafeByteOperations.UnsafeWrap(chunk.AsMemory(start, Math.Min(PartBytes, chunk.Length - start)));
        }
    }

    private static IEnumerable<ShardReadPart> Split<T>(IEnumerable<T> items, Action<ShardReadPart, T> add, Func<T, int> sizeOf)
    {
        (ShardReadPart part, int bytes) = (new ShardReadPart(), 0);
        foreach (T item in items)
        {
            if (bytes >= PartBytes)
            {
                yield return part;
                (part, bytes) = (new ShardReadPart(), 0);
            }

            add(part, item);
            bytes += sizeOf(item);
        }

        yield return part;
    }
}
