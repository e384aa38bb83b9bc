using Tsdb.Model.Labels;
using Tsdb.Storage.Head.Series;
using Tsdb.Storage.Head.Shards;
using Tsdb.Storage.Postings;
using Text = System.Text.Encoding; // Tsdb.Codecs is a namespace here

namespace Tsdb.Storage.Statistics;

/// <summary>
/// Computes the cardinality statistics of the head. Posting lists store their lengths, so it iterates over label pairs rather than series. A pair in several
/// shards is counted in the first, which trades lookups for memory.
/// </summary>
internal static class CardinalityReader
{
    private const uint PairsBetweenChecks = 4096; // a power of 2

    /// <summary>Computes the statistics. Series added concurrently may be partly counted.</summary>
    /// <param name="shards">All shards.</param>
    /// <param name="tenant">The tenant whose series are counted.</param>
    /// <param name="deleted">The slots to exclude, by shard.</param>
    /// <param name="limit">The maximum length of each list; at least 1.</param>
    /// <param name="cancellationToken">Cancels the computation.</param>
    public static SeriesCardinality Read(Shard[] shards, SeriesNamespace tenant, HashSet<uint>[] deleted, int limit, CancellationToken cancellationToken)
    {
        SeriesTable[] tables = Array.ConvertAll(shards, shard => shard.Series);
        var left = new DeletedPairs(tables, deleted, tenant);
        var metrics = new TopCounts(limit);
        var pairs = new TopCounts(limit);
        var labels = new Dictionary<string, (long Values, long Bytes)>(StringComparer.Ordinal);
        long pairCount = 0;
        for (int shard = 0; shard < tables.Length; shard++)
        {
            uint count = tables[shard].PairCount;
            for (uint pair = 0; pair < count; pair++)
            {
                if (pair % PairsBetweenChecks == 0)
                {
                    cancellationToken.ThrowIfCancellationRequested();
                }

                ReadOnlySpan<byte> name = tables[shard].NameOf(pair);
                ReadOnlySpan<byte> value = tables[shard].ValueOf(pair);
                if (!tenant.Owns(name) || IsCounted(tables.AsSpan(0, shard), name, value))
                {
                    continue;
                }

                long series = tables[shard].SeriesOf(pair);
                for (int later = shard + 1; later < tables.Length; later++)
                {
                    series += tables[later].CountPostings(name, value);
                }

                series -= left.CountOf(name, value);
                if (series <= 0)
                {
                    continue;
                }

                pairCount++;
                name = name[tenant.Prefix.Length..];
                pairs.Offer(name, value, series);
                if (name.SequenceEqual(LabelNames.MetricNameUtf8))
                {
                    metrics.Offer(value, [], series);
                }

                Add(labels, name, value.Length * series);
            }
        }

        var chunks = HeadChunks.Of(shards, tenant, withTimes: true, cancellationToken);
        return new SeriesCardinality(
            tables.Sum(table => (long)table.CountOf(tenant)) - left.SeriesCount, pairCount, chunks.MinTimeNs, chunks.MaxTimeNs, metrics.Sorted(),
            Top(labels.Select(label => new NamedCount(label.Key, label.Value.Values)), limit),
            Top(labels.Select(label => new NamedCount(label.Key, label.Value.Bytes)), limit),
            pairs.Sorted())
        {
            ChunkCount = chunks.Count,
        };
    }

    private static bool IsCounted(ReadOnlySpan<SeriesTable> earlier, ReadOnlySpan<byte> name, ReadOnlySpan<byte> value)
    {
        foreach (SeriesTable table in earlier)
        {
            if (table.CountPostings(name, value) > 0)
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
}
