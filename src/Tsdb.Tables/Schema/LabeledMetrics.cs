using Tsdb.Model.Labels;
using Tsdb.Model.Matching;
using Tsdb.Model.Reading;
using Tsdb.Model.Schema;
using Tsdb.Model.Time;
using Tsdb.Tables.Values;
using MatchType = Tsdb.Model.Matching.MatchType;

namespace Tsdb.Tables.Schema;

/// <summary>Tells the metrics whose label <c>db</c> has the name of a database from that database's tables.</summary>
/// <remarks>
/// An exporter's <c>pg_size_bytes{db="shop"}</c> is stored exactly as a sample whose request named the database shop. A table differs from both: the catalog
/// has its fields, or its series have the field label.
/// </remarks>
/// <param name="catalog">The tenant's catalog.</param>
/// <param name="series">Its float series.</param>
/// <param name="database">The value of the label; not that of the default database.</param>
internal sealed class LabeledMetrics(ISchemaCatalog catalog, ISeriesSource series, string database)
{
    private const int MaxListed = 5;

    private static readonly LabelMatcher WithoutField = new(MatchType.Equal, SchemaNames.FieldLabel, "");

    // Only a request that names the database adds one of these labels.
    private static readonly LabelMatcher[] WithoutSignOfDatabase =
        [new(MatchType.Equal, SchemaNames.PolicyLabel, ""), new(MatchType.Equal, SchemaNames.RenamedDatabaseLabel, "")];

    /// <summary>Returns true for a test of names that selects no names in particular, such as the pattern <c>.+</c>.</summary>
    public static bool TakesAnyName(Func<string, bool> isMatch) => isMatch("\0");

    /// <summary>Returns the names of the stored metrics that match a selector. May block.</summary>
    public string[] Find(IEnumerable<LabelMatcher> selector, TimeRange range, CancellationToken cancellationToken)
    {
        // A field is registered before its first sample, and removed after its last. So one of the two reads has the field of every sample between them.
        DatabaseSchema before = catalog.Read(database);
        var selection = new SeriesSelection([.. selector, WithoutField, new(MatchType.Equal, SchemaNames.DatabaseLabel, database)], range)
        {
            IncludesRetained = true,
            LabelsOnly = true, // or a metric with samples on both sides of the range would count
            Notes = new ReadingNotes(),
        };
        IReadOnlyList<string> names = series.LabelValues(LabelNames.MetricName, selection, cancellationToken);
        DatabaseSchema after = catalog.Read(database);
        return [.. names.Where(name => !before.Owners.ContainsKey(name) && !after.Owners.ContainsKey(name))];
    }

    /// <summary>Returns the metrics that a deletion would match, and whose label may be their own.</summary>
    public string[] FindDoubtful(IEnumerable<LabelMatcher> selector, TimeRange range, CancellationToken cancellationToken) =>
        Find([.. selector, .. WithoutSignOfDatabase], range, cancellationToken);

    /// <summary>Narrows the selector of a deletion that names the database, but no table or metric, so that it keeps the results of rules.</summary>
    /// <exception cref="StatementException">It matches other metrics, which may be an exporter's.</exception>
    public LabelMatcher[] Confine(IReadOnlyList<LabelMatcher> selector, TimeRange range, CancellationToken cancellationToken)
    {
        string[] metrics = FindDoubtful(selector, range, cancellationToken);
        if (Array.FindAll(metrics, metric => !IsResultOfRule(metric)) is [_, ..] others)
        {
            throw new StatementException(
                $"the label db of {Describe(others)} may be an exporter's own, rather than mean the database {database}: name the tables or metrics to "
                + $"delete, or delete all series with that label by the selector {{{new LabelMatcher(MatchType.Equal, SchemaNames.DatabaseLabel, database)}}}");
        }

        return Without(selector, metrics);
    }

    public static LabelMatcher[] Without(IReadOnlyList<LabelMatcher> selector, string[] metrics) =>
        metrics is [] ? [.. selector] : [.. selector, LabelMatcher.NoneOf(LabelNames.MetricName, metrics)];

    public static string Describe(string[] metrics) => string.Join(", ", metrics.Take(MaxListed)) + (metrics.Length > MaxListed ? ", …" : "");

    // A rule passes on the label of the table that it reads. Prometheus reserves the colon for recording rules.
    private static bool IsResultOfRule(string metric) => metric is "ALERTS" or "ALERTS_FOR_STATE" or "tsdb_alert_open" || metric.Contains(':');
}
