using System.Buffers.Binary;
using System.IO.Compression;
using Tsdb.Model.Labels;
using Tsdb.Model.Matching;
using Tsdb.Model.Reading;
using Tsdb.Model.Samples;
using Tsdb.Model.Time;
using Tsdb.Model.Writing;
using Tsdb.Storage;
using Tsdb.Storage.StateFiles.Formats;
using MatchType = Tsdb.Model.Matching.MatchType; // System.IO has one too

namespace Tsdb.Cluster.Upgrade;

/// <summary>Stores versions of each tenant's rule groups as samples, as release 0.3.0 does. Reads block. Goes in release 0.5.0.</summary>
/// <remarks>
/// A version is a compressed <see cref="RulesFile"/> in samples at consecutive nanoseconds, and then a header sample that commits it. Format:
/// docs/formats.md#rules.
/// </remarks>
/// <param name="store">The data of the reserved tenant.</param>
internal sealed class RuleSeries(ITenantData store)
{
    private const string Header = "rules";
    private const string Body = "rules_body";
    private const string TenantLabel = "tenant";
    private const int BytesPerSample = 6; // a double holds an integer of 48 bits exactly

    /// <summary>Returns the header of each tenant's newest version.</summary>
    public Dictionary<string, Sample> ReadHeaders(CancellationToken cancellationToken)
    {
        var headers = new Dictionary<string, Sample>();
        LabelMatcher[] matchers = [new(MatchType.Equal, LabelNames.MetricName, Header)];
        using ISeriesCursor cursor = Select(matchers, TimeRange.All, latestOnly: true, cancellationToken);
        while (cursor.MoveNext())
        {
            if (cursor.Columns.ReadSamples().LastOrDefault() is { Value: > 0 } last)
            {
                headers[LabelSet.FromTrusted(cursor.Labels)[TenantLabel]] = last;
            }
        }

        return headers;
    }

    /// <summary>Reads a version; null if it is incomplete or corrupt.</summary>
    public StoredGroup[]? Read(string tenant, Sample header, CancellationToken cancellationToken)
    {
        int count = CountOf((int)header.Value);
        LabelMatcher[] matchers = [new(MatchType.Equal, LabelNames.MetricName, Body), new(MatchType.Equal, TenantLabel, tenant)];
        var range = new TimeRange(header.TimestampNs - count, header.TimestampNs - 1);
        using ISeriesCursor cursor = Select(matchers, range, latestOnly: false, cancellationToken);
        Sample[] samples = cursor.MoveNext() ? [.. cursor.Columns.ReadSamples().Where(sample => range.Contains(sample.TimestampNs))] : [];
        if (samples.Length != count)
        {
            return null;
        }

        byte[] packed = new byte[(count * BytesPerSample) + sizeof(long)];
        for (int index = 0; index < count; index++)
        {
            BinaryPrimitives.WriteInt64LittleEndian(packed.AsSpan(index * BytesPerSample), (long)samples[index].Value);
        }

        using var file = new MemoryStream();
        using var decoder = new BrotliStream(new MemoryStream(packed, 0, (int)header.Value), CompressionMode.Decompress);
        decoder.CopyTo(file);
        return RulesFile.Decode(file.ToArray(), $"the rules of tenant {tenant}") is (var groups, true) ? groups : null;
    }

    /// <summary>Writes a version, and completes once it is durable and replicated.</summary>
    /// <param name="tenant">The tenant.</param>
    /// <param name="groups">All its groups.</param>
    /// <param name="afterNs">A time that is not before its previous version.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    public async Task WriteAsync(string tenant, IEnumerable<StoredGroup> groups, long afterNs, CancellationToken cancellationToken)
    {
        using var compressed = new MemoryStream();
        using (var encoder = new BrotliStream(compressed, CompressionLevel.Optimal, leaveOpen: true))
        {
            await encoder.WriteAsync(RulesFile.Encode(groups), cancellationToken).ConfigureAwait(false);
        }

        byte[] packed = [.. compressed.ToArray(), .. new byte[sizeof(long)]];
        int count = CountOf((int)compressed.Length);
        var header = new Sample(afterNs + count + 1, compressed.Length);
        await AppendAsync(Body, Enumerable.Range(0, count).Select(index => new Sample(
            afterNs + 1 + index, BinaryPrimitives.ReadInt64LittleEndian(packed.AsSpan(index * BytesPerSample)) & ((1L << (8 * BytesPerSample)) - 1))))
            .ConfigureAwait(false);
        await AppendAsync(Header, [header]).ConfigureAwait(false);

        async Task AppendAsync(string name, IEnumerable<Sample> samples)
        {
            var batch = new WriteBatch(store.Appender.ShardCount);
            Model.Placement.SeriesHandle series = store.Appender.Resolve(LabelSet.OfMetric(name, (TenantLabel, tenant)).Canonical);
            foreach (Sample sample in samples)
            {
                batch.Add(series, sample.TimestampNs, sample.Value);
            }

            store.Appender.Append(batch);
            await store.Appender.WaitAsync(batch, Durability.Always, cancellationToken).ConfigureAwait(false);
        }
    }

    private static int CountOf(int lengthBytes) => (lengthBytes + BytesPerSample - 1) / BytesPerSample;

    private ISeriesCursor Select(LabelMatcher[] matchers, TimeRange range, bool latestOnly, CancellationToken cancellationToken) =>
        store.Series.Select(new SeriesSelection(matchers, range) { AsWritten = true, Notes = new ReadingNotes(), LatestOnly = latestOnly }, cancellationToken);
}
