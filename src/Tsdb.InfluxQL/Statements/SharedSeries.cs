using Tsdb.Model.Matching;
using Tsdb.Model.Schema;
using Tsdb.Model.Time;
using Tsdb.Tables.Schema;
using Tsdb.Tables.Storage;
using Tsdb.Tables.Values;

namespace Tsdb.InfluxQL.Statements;

/// <summary>Keeps a statement from deleting the rows of another database where databases are not labels. Elsewhere it has no effect.</summary>
/// <remarks>
/// In such a data directory, only the policy label can tell whose a series is. Take the databases home and work. A series with the label "home/week"
/// belongs to home, the owner of that policy. A series without the label, or with that of a policy without an owner, is shared: either database may have
/// written it. So home may delete the first kind, and the second only if no other database was written.
/// </remarks>
/// <param name="scope">
/// The series that the statement sees. Its <c>Database</c> is the value of their database label, which shared series lack. Its <c>Owner</c> is the name under
/// which the database owns policies, and is empty for the default database.
/// </param>
/// <param name="database">The database that the request names, if any.</param>
/// <param name="context">The statement's context.</param>
internal sealed class SharedSeries(Scope scope, string? database, StatementContext context)
{
    private const string NoLabel = "";
    private const string NoOwner = ""; // also the owner of the default database's policies

    private readonly SchemaReader _schema = new(context) { IncludesRetained = true, IncludesRollups = true };

    // A database with a label of its own shares no series.
    private bool HasDatabaseLabel => scope.Database is not null;

    private bool IsDefaultDatabase => scope.Owner == NoOwner;

    private string[] PolicyLabels => field ??= [.. _schema.ValuesOf(scope, SchemaNames.PolicyLabel, []).Union([NoLabel])];

    /// <summary>Returns true if the database may delete the series with a value of the policy label.</summary>
    public bool Owns(string label)
    {
        if (HasDatabaseLabel)
        {
            return true;
        }

        return IsShared(label) ? MayDeleteAllShared() : OwnerOf(label) == scope.Owner;
    }

    /// <summary>Restricts selectors to the database's own series.</summary>
    /// <exception cref="StatementException">They match shared rows, which may be the database's or not.</exception>
    public LabelMatcher[][] Confine(IEnumerable<LabelMatcher[]> selectors, TimeRange range)
    {
        LabelMatcher[][] all = [.. selectors];
        if (HasDatabaseLabel)
        {
            return all;
        }

        RejectFormerlySeparate(all, range);
        RejectMetricsOfOtherProtocols(all, range);
        if (PolicyLabels.All(Owns))
        {
            return all;
        }

        IEnumerable<LabelMatcher[]> shared = InPolicies(all, label => IsShared(label) && !Owns(label));
        return shared.Any(selector => _schema.HasSample(selector, range)) ? throw Rejection() : [.. InPolicies(all, Owns)];
    }

    /// <summary>Returns true if a measurement has rows that the database cannot delete.</summary>
    public bool IsUsedByOthers(Measurement measurement)
    {
        if (HasDatabaseLabel)
        {
            return false;
        }

        IEnumerable<LabelMatcher[]> foreign = InPolicies(measurement.DeletionSelectors(), label => !Owns(label));
        return foreign.Any(selector => _schema.HasSample(selector, TimeRange.All));
    }

    /// <summary>Fails for a labeled policy that the database can read, but must not drop or shorten.</summary>
    public void RequireOwn(PolicyEntry policy)
    {
        // A base policy has no label, and so no series that are only its own.
        string owner = OwnerOf(policy.Label);
        if (policy.IsBase || owner == scope.Owner || Owns(policy.Label))
        {
            return;
        }

        string name = owner == NoOwner ? SchemaNames.DefaultDatabase : owner;
        throw new StatementException($"the retention policy {policy.Name} belongs to the database {name}: name that one after ON");
    }

    private bool MayDeleteAllShared()
    {
        // The library keeps no list of writers. There, the shared series are those of the application's default database.
        if (!context.Store.ListsWrittenDatabases)
        {
            return IsDefaultDatabase;
        }

        // A request without a database asks for the rows of all databases.
        if (database is null)
        {
            return true;
        }

        IEnumerable<string> sharers = context.Store.Databases.Listed.Except(context.Store.Schema.SeparateDatabases);
        return sharers.DefaultIfEmpty(SchemaNames.DefaultDatabase).SequenceEqual([database]);
    }

    private bool IsShared(string label) => OwnerOf(label) == NoOwner;

    private string OwnerOf(string label)
    {
        if (scope.Schema.DeclaredPolicies.GetValueOrDefault(label) is { } declared)
        {
            return declared.Owner;
        }

        // The label of an undeclared policy is "owner/name", or only "name" if it has no owner.
        int slash = label.LastIndexOf('/');
        return slash < 0 ? NoOwner : label[..slash];
    }

    // A metric that no field of the catalog owns, such as one from remote write, has no known writer. It counts as the default database's.
    private void RejectMetricsOfOtherProtocols(LabelMatcher[][] selectors, TimeRange range)
    {
        if (IsDefaultDatabase)
        {
            return;
        }

        IEnumerable<LabelMatcher[]> unlabeled = InPolicies(selectors, label => label == NoLabel);
        if (unlabeled.Any(selector => _schema.UnownedMetrics(scope, selector, range).Any()))
        {
            throw Rejection();
        }
    }

    // A database of the library can be separate: its series have a database label although the others share theirs. Release 0.5.0 recorded that only in the
    // catalog. If the catalog has lost entries, the series of such a database look like shared ones.
    private void RejectFormerlySeparate(LabelMatcher[][] selectors, TimeRange range)
    {
        if (!context.Store.Schema.MayLackMarkers)
        {
            return;
        }

        foreach (string name in context.Store.Databases.Listed)
        {
            LabelMatcher ofDatabase = LabelMatcher.OneOf(SchemaNames.DatabaseLabel, [name]);
            if (selectors.Any(selector => _schema.HasSample([.. selector, ofDatabase], range)))
            {
                throw new StatementException($"nothing was deleted: the schema has lost entries, and some of the rows may be those of the database {name}. "
                    + "Write a record to that database, which separates it again, or delete the series by their labels");
            }
        }
    }

    private StatementException Rejection() => new(
        $"all databases share their series in this data directory, and {database} is not known to be the only one that wrote these measurements: "
        + "to delete the rows of all, send an InfluxQL statement without a database");

    // Narrows each selector to the stored policy labels that pass a test. If none passes, no selector remains.
    private IEnumerable<LabelMatcher[]> InPolicies(IEnumerable<LabelMatcher[]> selectors, Func<string, bool> isWanted)
    {
        string[] labels = [.. PolicyLabels.Where(isWanted)];
        if (labels.Length == 0)
        {
            return [];
        }

        LabelMatcher inPolicies = LabelMatcher.OneOf(SchemaNames.PolicyLabel, labels);
        return selectors.Select(selector => (LabelMatcher[])[.. selector, inPolicies]);
    }
}
