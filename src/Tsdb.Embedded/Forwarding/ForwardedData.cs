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
    private const string RenamedPrefix = "exported_"; // as Prometheus names the conflicting labels of a scrape

    private readonly IReadOnlyList<LabelMatcher>[] _selectors = [.. options.Match.Select(SettingSelector.Parse)];

    public TenantStore Tenant { get; } = storage.Tenant(default);

    /// <summary>The labels that tell this site from others.</summary>
    public LabelSet AddedLabels => options.Labels;

    /// <summary>
    /// True if the target has this site's history from release 0.6.0, which renamed nothing: a series with its own tag <c>site</c> kept it, instead of getting
    /// the added one. Other names would split those series there, and double what is sent again.
    /// </summary>
    public bool KeepsNames { get; init; }

    /// <summary>Returns the name of a label or a field at the target: <c>exported_site</c> for <c>site</c>, if the label <c>site</c> is added.</summary>
    /// <remarks>An own <c>exported_site</c> then becomes <c>exported_exported_site</c>, so that two series never get the same labels.</remarks>
    public string NameAtTarget(string name)
    {
        for (string rest = name; !KeepsNames; rest = rest[RenamedPrefix.Length..])
        {
            if (AddedLabels[rest].Length > 0)
            {
                return RenamedPrefix + name;
            }

            if (!rest.StartsWith(RenamedPrefix, StringComparison.Ordinal))
            {
                break;
            }
        }

        return name;
    }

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

    /// <summary>Returns the stored typed value of a field, and the integer that it shadows, given the labels of its float series; null for none.</summary>
    public (byte[] Visible, byte[] Shadowed)? FindTyped(LabelSet floats, string field, long timeNs)
    {
        LabelSet series = SchemaNames.WithField(floats, field);
        using IReadPoint? point = Tenant.TypedSeries.TakeReadPoint(); // waits for the other shards of a write
        var selection = new SeriesSelection(SeriesCover.Of(series).Matchers, new TimeRange(timeNs, timeNs))
        {
            AsWritten = true,
            Notes = new(),
            ReadPoint = point,
        };
        using ISeriesCursor cursor = Tenant.TypedSeries.Select(selection, CancellationToken.None);
        while (cursor.MoveNext())
        {
            if (cursor.Labels.SequenceEqual(series.Canonical) && cursor.Histograms is var values && values.MoveNext())
            {
                return (values.Encoded.ToArray(), values.ShadowedInteger.ToArray());
            }
        }

        return null;
    }
}
