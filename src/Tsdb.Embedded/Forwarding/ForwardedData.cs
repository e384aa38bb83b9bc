using Tsdb.Model.Labels;
using Tsdb.Model.Matching;
using Tsdb.Model.Reading;
using Tsdb.Model.Schema;
using Tsdb.Model.Time;
using Tsdb.Storage;
using Tsdb.Storage.Postings;
using Tsdb.Storage.Replication;
using Tsdb.Storage.Sending;

namespace Tsdb.Embedded.Forwarding;

/// <summary>The series that are forwarded: those of the default tenant that the selectors match. Safe for concurrent use.</summary>
internal sealed class ForwardedData(StorageEngine storage, DatabaseResolver databases, ForwardOptions options)
{
    private readonly IReadOnlyList<LabelMatcher>[] _selectors = [.. options.Match.Select(SettingSelector.Parse)];

    public TenantStore Tenant { get; } = storage.Tenant(default);

    /// <summary>The labels that series get unless they have them.</summary>
    public LabelSet AddedLabels => options.Labels;

    public bool Includes(ReadOnlySpan<byte> labels)
    {
        foreach (IReadOnlyList<LabelMatcher> selector in _selectors)
        {
            if (SeriesSelector.Matches(selector, labels))
            {
                return true;
            }
        }

        return _selectors.Length == 0;
    }

    /// <summary>Returns the database that a series' label names; empty if it has none, or if that label is only a tag.</summary>
    public string DatabaseOf(LabelSet series) => series[SchemaNames.DatabaseLabel] is var label && databases.OfSeries(label).IsShared ? "" : label;

    /// <summary>Returns the first sample of each series that has one in a range.</summary>
    public IEnumerable<FirstSample> FirstSamples(CoveredRange covered, CancellationToken cancellationToken) =>
        FirstSample.In([Tenant.Series, Tenant.TypedSeries], covered, cancellationToken).Where(first => Includes(first.Series.Canonical));

    /// <summary>Returns the part of a range before its first sample.</summary>
    public TimeRange GapAtStart(CoveredRange covered, CancellationToken cancellationToken) =>
        FirstSample.GapBefore(FirstSamples(covered, cancellationToken), covered.Range);

    /// <summary>Returns the oldest timestamp that retention keeps in a series.</summary>
    public long OldestKeptNs(LabelSet series) => Math.Max(
        Math.Max(storage.Stored.Periods.OldestKeptNsOf(series.Canonical), storage.Stored.Retention.OldestKeptNs(Tenant.Id)),
        Tenant.Schema.OldestKeptNs(DatabaseOf(series), series[SchemaNames.PolicyLabel]));

    /// <summary>Returns the stored typed value of a field, given the labels of its float series; null if there is none.</summary>
    public byte[]? FindTyped(LabelSet series, string field, long timeNs) => Find(SchemaNames.WithField(series, field), ColocatedCopies.None, timeNs);

    /// <summary>Returns the colocated copy of a float; null if there is none.</summary>
    public byte[]? FindColocated(LabelSet series, long timeNs) => Find(series, ColocatedCopies.Only, timeNs);

    private byte[]? Find(LabelSet series, LabelMatcher kind, long timeNs)
    {
        using IReadPoint? point = Tenant.TypedSeries.TakeReadPoint(); // waits for the other shards of a write
        var selection = new SeriesSelection([.. SeriesCover.Of(series).Matchers, kind], new TimeRange(timeNs, timeNs))
        {
            AsWritten = true,
            Notes = new(),
            ReadPoint = point,
        };
        using ISeriesCursor cursor = Tenant.TypedSeries.Select(selection, CancellationToken.None);
        while (cursor.MoveNext())
        {
            if (ColocatedCopies.FloatOf(cursor.Labels).Equals(series) && cursor.Histograms is var values && values.MoveNext())
            {
                return values.Encoded.ToArray();
            }
        }

        return null;
    }
}
