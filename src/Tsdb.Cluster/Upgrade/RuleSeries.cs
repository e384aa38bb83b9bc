using System.Buffers.Binary;
using System.IO.Compression;
using Tsdb.Model.Labels;
using Tsdb.Model.Matching;
using Tsdb.Model.Reading;
using Tsdb.Model.Samples;
using Tsdb.Model.Time;
using Tsdb.Storage;
using Tsdb.Storage.StateFiles.Formats;
using MatchType = Tsdb.Model.Matching.MatchType; // System.IO has one too

namespace Tsdb.Cluster.Upgrade;

/// <summary>Reads the versions of each tenant's rule groups that release 0.3.0 stored as samples. Reads block.</summary>
/// <remarks>
/// A version is a compressed <see cref="RulesFile"/> in samples at consecutive nanoseconds, and then a header sample that commits it. Format:
/// docs/formats/state-records.md#rules.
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

    private static int CountOf(int lengthBytes) => (lengthBytes + BytesPerSample - 1) / BytesPerSample;

    private ISeriesCursor Select(LabelMatcher[] matchers, TimeRange range, bool latestOnly, CancellationToken cancellationToken) =>
        store.Series.Select(new SeriesSelection(matchers, range) { AsWritten = true, Notes = new ReadingNotes(), LatestOnly = latestOnly }, cancellationToken);
}
