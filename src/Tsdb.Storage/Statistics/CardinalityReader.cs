using System.Buffers;
using Tsdb.Model.Labels;
using Tsdb.Model.Placement;
using Tsdb.Storage.Head.Series;
using Tsdb.Storage.Head.Shards;
using Tsdb.Storage.Postings;
using Text = System.Text.Encoding; // Tsdb.Codecs is a namespace here

namespace Tsdb.Storage.Statistics;

/// <summary>
/// Computes the cardinality statistics of the head. Posting lists store their lengths, so it iterates over label pairs rather than series. A pair in several
/// shards or namespaces is counted in the first, which trades lookups for memory.
/// </summary>
internal static class CardinalityReader
{
    private const uint PairsBetweenChecks = 4096; // a power of 2

    /// <summary>Computes the statistics. Series added concurrently may be partly counted.</summary>
    /// <param name="shards">All shards.</param>
    /// <param name="tenant">The tenant whose series are counted, in both of its namespaces.</param>
    /// <param name="deleted">The slots to exclude, by shard.</param>
    /// <param name="limit">The maximum length of each list; at least 1.</param>
    /// <param name="cancellationToken">Cancels the computation.</param>
    public static SeriesCardinality Read(Shard[] shards, TenantId tenant, HashSet<uint>[] deleted, int limit, CancellationToken cancellationToken)
    {
        SeriesTable[] tables = Array.ConvertAll(shards, shard => shard.Series);
        SeriesNamespace[] spaces = SeriesNamespace.BothOf(tenant);
        Part[] parts =
        [
            .. from space in spaces
               from table in tables.Index()
               where table.Item.CountOf(space) > 0
               select new Part(table.Item, space, new OmittedSeries(table.Item, deleted[table.Index], space, cancellationToken)),
        ];
        var metrics = new TopCounts(limit);
        var pairs = new TopCounts(limit);
        var labels = new Dictionary<string, (long Values, long Bytes)>(StringComparer.Ordinal);
        long pairCount = 0;
        foreach ((int index, Part part) in parts.Index())
        {
            uint count = part.Table.PairCount;
            for (uint pair = 0; pair < count; pair++)
            {
                if (pair % PairsBetweenChecks == 0)
                {
                    cancellationToken.ThrowIfCancellationRequested();
                }

                ReadOnlySpan<byte> name = part.Table.NameOf(pair);
                if (!part.Space.Owns(name))
                {
                    continue;
                }

                ReadOnlySpan<byte> value = part.Table.ValueOf(pair);
                long series = part.Table.SeriesOf(pair) - part.Omitted.CountOf(name, value);
                name = name[part.Space.Prefix.Length..];
                if (series <= 0 || IsCounted(parts.AsSpan(0, index), name, value))
                {
                    continue;
                }

                foreach (Part later in parts.AsSpan(index + 1))
                {
                    series += later.CountOf(name, value);
                }

                pairCount++;
                pairs.Offer(name, value, series);
                if (name.SequenceEqual(LabelNames.MetricNameUtf8))
                {
                    metrics.Offer(value, [], series);
                }

                Add(labels, name, value.Length * series);
            }
        }

        HeadChunks[] chunks = Array.ConvertAll(spaces, space => HeadChunks.Of(shards, space, withTimes: true, cancellationToken));
        return new SeriesCardinality(
            parts.Sum(part => part.Table.CountOf(part.Space) - part.Omitted.DeletedCount), pairCount,
            chunks.Min(own => own.MinTimeNs), chunks.Max(own => own.MaxTimeNs), metrics.Sorted(),
            Top(labels.Select(label => new NamedCount(label.Key, label.Value.Values)), limit),
            Top(labels.Select(label => new NamedCount(label.Key, label.Value.Bytes)), limit),
            pairs.Sorted())
        {
            ChunkCount = chunks.Sum(own => own.Count),
        };
    }

    private static bool IsCounted(ReadOnlySpan<Part> earlier, ReadOnlySpan<byte> name, ReadOnlySpan<byte> value)
    {
        foreach (Part part in earlier)
        {
            if (part.CountOf(name, value) > 0)
            {
                return true;
            }
        }

        return false;
    }

    private static void Add(Dictionary<string, (long Values, long Bytes)> labels, ReadOnlySpan<byte> name, long bytes)
    {
        string key = Text.UTF8.GetString(name);
        (long values, long sum) = labels.GetValueOrDefault(key);
        labels[key] = (values + 1, sum + bytes);
    }

    private static IReadOnlyList<NamedCount> Top(IEnumerable<NamedCount> counts, int limit) =>
        [.. counts.OrderByDescending(count => count.Count).ThenBy(count => count.Name, StringComparer.Ordinal).Take(limit)];

    /// <summary>The series of one namespace in one shard.</summary>
    private sealed record Part(SeriesTable Table, SeriesNamespace Space, OmittedSeries Omitted)
    {
        private readonly ArrayBufferWriter<byte> _storedName = new();

        /// <summary>Returns the number of series with a label, whose name is as written.</summary>
        public long CountOf(ReadOnlySpan<byte> name, ReadOnlySpan<byte> value)
        {
            _storedName.ResetWrittenCount();
            _storedName.Write(Space.Prefix);
            _storedName.Write(name);
            return Table.CountPostings(_storedName.WrittenSpan, value) - Omitted.CountOf(_storedName.WrittenSpan, value);
        }
    }
}
