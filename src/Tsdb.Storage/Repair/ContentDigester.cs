using System.Buffers.Binary;
using System.IO.Hashing;
using Tsdb.Model.Placement;
using Tsdb.Model.Reading;
using Tsdb.Model.Time;
using Tsdb.Storage.Blocks;
using Tsdb.Storage.Blocks.Format;
using Tsdb.Storage.Blocks.Reading;
using Tsdb.Storage.Head.Shards;
using Tsdb.Storage.Masking;
using Tsdb.Storage.Postings;
using Tsdb.Storage.Retention;
using Tsdb.Storage.Selecting;

namespace Tsdb.Storage.Repair;

/// <summary>Computes the <see cref="ContentDigest"/> of a database by decoding its samples. Safe for concurrent use.</summary>
/// <remarks>
/// Nodes of different versions compare digests, so the hash of a sample must not change: XXH128 of the XXH128 of its canonical labels as stored, its timestamp,
/// and its value's bits or its opaque value, all little-endian; the seed is 0 for a float and 1 for an opaque value.
/// </remarks>
/// <param name="series">The series of all tenants.</param>
/// <param name="blocks">The blocks of samples.</param>
/// <param name="shards">The writers.</param>
/// <param name="masks">The sample masks.</param>
/// <param name="retention">The retention rules.</param>
/// <param name="tenantRetention">The tenants' retention limits.</param>
/// <param name="policies">The durations of retention policies.</param>
/// <param name="logged">Knows how far the size limit has deleted.</param>
internal sealed class ContentDigester(
    EngineSeriesSource series, BlockSet blocks, Shard[] shards, SampleMasks masks, RetentionPolicy retention, TenantRetention tenantRetention,
    PolicyRetention policies, LoggedRetention logged)
{
    /// <summary>Digests all samples of a local block that the caller holds, by day.</summary>
    /// <exception cref="Model.Errors.CorruptionException">Some of the samples are corrupt.</exception>
    public static IReadOnlyList<DayHash> DaysOf(Block block, CancellationToken cancellationToken)
    {
        var digest = new ContentDigest();
        var hasher = new SeriesHasher(digest);
        var all = new SeriesSelection([], TimeRange.All);
        using var snapshot = SourceSnapshot.Of(block);
        PartJoiner rows = PartJoiner.Join(snapshot, all, readsSamples: true, cancellationToken);
        snapshot.Share();
        using var cursor = new SeriesCursor(snapshot, rows, all, rollupSamples: null, readsSamples: true, cancellationToken);
        while (cursor.MoveNext())
        {
            hasher.Add(cursor, oldestKeptNs: long.MinValue);
        }

        return [.. digest.Days.OrderBy(day => day.Key).Select(day => new DayHash(day.Key, day.Value.Hash, day.Value.SampleCount))];
    }

    /// <summary>Digests the samples in a time range. Rollups, exemplars and metadata are not covered.</summary>
    /// <remarks>Over several days, a tiered block that is unchanged contributes its stored digests, and nothing to those of the virtual shards.</remarks>
    /// <exception cref="Model.Errors.CorruptionException">Some of the samples are corrupt.</exception>
    public ContentDigest Digest(TimeRange range, CancellationToken cancellationToken)
    {
        var digest = new ContentDigest();
        var hasher = new SeriesHasher(digest);
        long started = NowNs;
        foreach (TimeRange window in Split(range))
        {
            if (ContentDigest.DayOf(range.MinTimeNs) != ContentDigest.DayOf(range.MaxTimeNs) && TryAddStored(window, digest))
            {
                continue;
            }

            using ISeriesCursor cursor = series.Select(new SeriesSelection([], window) { AsWritten = true }, cancellationToken);
            while (cursor.MoveNext())
            {
                // The tenant's limit is applied here because only blocks are masked by it, and not memtables.
                hasher.Add(cursor, tenantRetention.OldestKeptNs(SeriesNamespace.OwnerOf(cursor.Labels)));
            }
        }

        long elapsedNs = Math.Max(0, NowNs - started);
        digest.RetentionEdges.AddRange(retention.OldestKeptByRule().Concat(tenantRetention.OldestKeptByTenant()).Concat(policies.OldestKeptByPolicy())
            .Where(edgeNs => edgeNs != long.MinValue)
            .Distinct()
            .Select(edgeNs => new TimeRange(Timestamps.AddSaturating(edgeNs, -elapsedNs), edgeNs)));
        if (logged.OversizeThroughNs is > long.MinValue and long deletedNs)
        {
            // Each node deletes whole blocks, whose boundaries differ.
            digest.RetentionEdges.Add(new TimeRange(long.MinValue, deletedNs));
        }

        return digest;
    }

    private long NowNs => Timestamps.FromDateTimeOffset(retention.Clock.GetUtcNow());

    // Succeeds if the only samples in a window are those of one unmasked tiered block.
    private bool TryAddStored(TimeRange window, ContentDigest digest)
    {
        using var sources = SourceSnapshot.Take(shards, blocks, masks, window);
        if (sources.Blocks is not [{ Meta.Tier: { Days.Count: > 0 } tiered }] || !sources.IsWithin(shards.Length, retention.Clamp(window))
            || Enumerable.Range(0, shards.Length).Any(shard => sources.MayHoldSamples(shard, window)))
        {
            return false;
        }

        foreach (DayHash day in tiered.Days)
        {
            digest.Add(day);
        }

        return true;
    }

    // A selection keeps an entry per series and block in memory, so each covers only the time until the next block starts.
    private IEnumerable<TimeRange> Split(TimeRange range)
    {
        long fromNs = range.MinTimeNs;
        IEnumerable<long> afterTiered = blocks.All.Where(block => block.IsTiered).Select(block => block.Meta.Range.MaxTimeNs + 1);
        foreach (long startNs in blocks.All.Select(block => block.Meta.Range.MinTimeNs).Concat(afterTiered).Where(range.Contains).Order())
        {
            if (startNs > fromNs)
            {
                yield return new TimeRange(fromNs, startNs - 1);
                fromNs = startNs;
            }
        }

        yield return range with { MinTimeNs = fromNs };
    }

    private sealed class SeriesHasher(ContentDigest digest)
    {
        private const int TimestampOffset = 16;
        private const int ValueOffset = 24;

        private byte[] _sample = new byte[ValueOffset + sizeof(double)];
        private long[] _timestampsNs = [];
        private double[] _values = [];

        public void Add(ISeriesCursor cursor, long oldestKeptNs)
        {
            VirtualShard shard = SeriesPlacement.VirtualShardOf(cursor.Labels);
            BinaryPrimitives.WriteUInt128LittleEndian(_sample, XxHash128.HashToUInt128(cursor.Labels));
            while (cursor.Columns.MoveNext())
            {
                int count = cursor.Columns.Current.Count;
                if (_values.Length < count)
                {
                    (_timestampsNs, _values) = (new long[count], new double[count]);
                }

                cursor.Columns.Read(_timestampsNs, _values);
                for (int i = 0; i < count; i++)
                {
                    BinaryPrimitives.WriteDoubleLittleEndian(_sample.AsSpan(ValueOffset), _values[i]);
                    AddSample(_timestampsNs[i], sizeof(double), seed: 0);
                }
            }

            while (cursor.MayHaveHistograms && cursor.Histograms.MoveNext())
            {
                ReadOnlySpan<byte> shadowed = cursor.Histograms.ShadowedInteger;
                ReadOnlySpan<byte> encoded = cursor.Histograms.Encoded;
                int valueBytes = shadowed.Length + encoded.Length;
                if (_sample.Length < ValueOffset + valueBytes)
                {
                    Array.Resize(ref _sample, ValueOffset + valueBytes);
                }

                shadowed.CopyTo(_sample.AsSpan(ValueOffset));
                encoded.CopyTo(_sample.AsSpan(ValueOffset + shadowed.Length));
                AddSample(cursor.Histograms.TimestampNs, valueBytes, seed: 1);
            }

            void AddSample(long timestampNs, int valueBytes, long seed)
            {
                if (timestampNs >= oldestKeptNs)
                {
                    BinaryPrimitives.WriteInt64LittleEndian(_sample.AsSpan(TimestampOffset), timestampNs);
                    digest.Add(shard, timestampNs, XxHash128.HashToUInt128(_sample.AsSpan(0, ValueOffset + valueBytes), seed));
                }
            }
        }
    }
}
