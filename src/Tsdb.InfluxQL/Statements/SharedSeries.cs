using Tsdb.Model.Labels;
using Tsdb.Model.Matching;
using Tsdb.Model.Schema;
using Tsdb.Model.Time;
using Tsdb.Tables.Schema;
using Tsdb.Tables.Storage;
using Tsdb.Tables.Values;

namespace Tsdb.InfluxQL.Statements;

/// <summary>Keeps a statement from deleting the rows of another database where databases are not labels. Elsewhere it has no effect.</summary>
/// <remarks>The series of a policy with an owner are that database's. All others are shared, unless only one database wrote their measurement.</remarks>
/// <param name="scope">The statement's scope.</param>
/// <param name="database">The database that the request names, if any.</param>
/// <param name="context">The statement's context.</param>
internal sealed class SharedSeries(Scope scope, string? database, StatementContext context)
{
    private const int MetricsPerSelector = 10_000; // a deletion stores each selector in one record

    private readonly SchemaReader _schema = new(context) { IncludesRetained = true, IncludesRollups = true };

    private bool IsDefault => scope.Owner.Length == 0;

    // An application writes to its default database, and its statements name that one implicitly.
    private bool OwnsShared => context.Store.ListsWrittenDatabases
        ? database is null
            || context.Store.Databases.Except(context.Store.Schema.SeparateDatabases).DefaultIfEmpty(SchemaNames.DefaultDatabase).SequenceEqual([database])
        : IsDefault;

    private string[] Labels => field ??= scope.Database is not null ? [] : [.. _schema.ValuesOf(scope, SchemaNames.PolicyLabel, []).Union([""])];

    /// <summary>Returns true if the database may delete a measurement's series with a value of the policy label.</summary>
    public bool Owns(string label, string measurement) => Owns(label) || (OwnerOf(label) is "" && IsSoleWriter(measurement));

    /// <summary>Restricts selectors to the database's own series.</summary>
    /// <exception cref="StatementException">They match shared rows, which may be the database's or not.</exception>
    public LabelMatcher[][] Confine(IEnumerable<LabelMatcher[]> selectors, TimeRange range)
    {
        LabelMatcher[][] all = [.. selectors];
        RejectFormerlySeparate(all, range);
        if (In(all, label => label is "" && !IsDefault).Any(selector => _schema.UnownedMetrics(scope, selector, range).Any()))
        {
            throw Rejection();
        }

        return Labels.All(Owns)
            ? all
            : [.. In(all, Owns), .. In(all, label => OwnerOf(label) is "" && !OwnsShared).SelectMany(selector => WrittenAlone(selector, range))];
    }

    /// <summary>Returns true if a measurement has rows that the database cannot delete.</summary>
    public bool IsUsedByOthers(Measurement measurement) =>
        In(measurement.DeletionSelectors(), label => !Owns(label, measurement.Name)).Any(selector => _schema.HasSample(selector, TimeRange.All));

    /// <summary>Fails for a labeled policy that the database can read, but must not drop or shorten.</summary>
    public void RequireOwn(PolicyEntry policy)
    {
        string owner = OwnerOf(policy.Label);
        if (!policy.IsBase && owner != scope.Owner && !Owns(policy.Label))
        {
            throw new StatementException(
                $"the retention policy {policy.Name} belongs to the database {(owner is "" ? SchemaNames.DefaultDatabase : owner)}: name that one after ON");
        }
    }

    private bool Owns(string label) => scope.Database is not null || (OwnerOf(label) is { Length: > 0 } owner ? owner == scope.Owner : OwnsShared);

    private bool IsSoleWriter(string measurement) => context.Store.Schema.SoleWriterOf(measurement) is { } writer && writer == database;

    // Restricts a selector of shared series to the metrics that only this database has written. Fails if it matches other rows too.
    private IEnumerable<LabelMatcher[]> WrittenAlone(LabelMatcher[] selector, TimeRange range)
    {
        string[][] own = [.. _schema.ValuesOf(scope, LabelNames.MetricName, selector).Distinct().Where(IsOwn).Chunk(MetricsPerSelector)];
        if (_schema.HasSample([.. selector, .. own.Select(metrics => LabelMatcher.NoneOf(LabelNames.MetricName, metrics))], range))
        {
            throw Rejection();
        }

        return own.Select(metrics => (LabelMatcher[])[.. selector, LabelMatcher.OneOf(LabelNames.MetricName, metrics)]);

        bool IsOwn(string metric) => scope.Schema.MeasurementsWith(metric).ToArray() is [_, ..] measurements && measurements.All(IsSoleWriter);
    }

    private StatementException Rejection() => new(
        $"all databases share their series in this data directory, and {database} is not known to be the only one that wrote these measurements: "
        + "to delete the rows of all, send an InfluxQL statement without a database");

    // Release 0.5.0 kept the markers of separate databases only in the catalog. If that has lost entries, their series look like shared ones.
    private void RejectFormerlySeparate(LabelMatcher[][] selectors, TimeRange range)
    {
        if (scope.Database is not null || !context.Store.Schema.MayLackMarkers)
        {
            return;
        }

        foreach (string name in context.Store.Databases)
        {
            if (selectors.Any(selector => _schema.HasSample([.. selector, LabelMatcher.OneOf(SchemaNames.DatabaseLabel, [name])], range)))
            {
                throw new StatementException($"nothing was deleted: the schema has lost entries, and some of the rows may be those of the database {name}. "
                    + "Write a record to that database, which separates it again, or delete the series by their labels");
            }
        }
    }

    // The label of an undeclared policy is owner/name.
    private string OwnerOf(string label) => scope.Schema.DeclaredPolicies.GetValueOrDefault(label)?.Owner ?? label[..Math.Max(0, label.LastIndexOf('/'))];

    private IEnumerable<LabelMatcher[]> In(IEnumerable<LabelMatcher[]> selectors, Func<string, bool> isWanted) =>
        Labels.Where(isWanted).ToArray() is [_, ..] labels
            ? selectors.Select(selector => (LabelMatcher[])[.. selector, LabelMatcher.OneOf(SchemaNames.PolicyLabel, labels)])
            : [];
}
