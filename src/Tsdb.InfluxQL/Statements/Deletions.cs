using Tsdb.InfluxQL.Analysis;
using Tsdb.InfluxQL.Syntax.Tree;
using Tsdb.InfluxQL.Time;
using Tsdb.Model.Matching;
using Tsdb.Model.Schema;
using Tsdb.Model.Time;
using Tsdb.Tables.Schema;
using Tsdb.Tables.Storage;
using Tsdb.Tables.Values;

namespace Tsdb.InfluxQL.Statements;

/// <summary>Executes the statements that delete samples. Samples go before their catalog entries, so an interrupted statement can be repeated.</summary>
internal sealed class Deletions(StatementContext context)
{
    private readonly SchemaReader _schema = new(context) { IncludesRetained = true, IncludesRollups = true };
    private readonly PolicyReader _policies = new(context);

    public void Delete(DeleteStatement statement)
    {
        var condition = Condition.Of(statement.Condition, new TimeExpressions(context.NowNs, zone: null));
        if (condition.HasTimeBelowOr || (condition.HasTime && !statement.AllowsTime))
        {
            throw new StatementException(
                statement.AllowsTime ? "a deletion cannot have a condition on time below OR" : "DROP SERIES takes no condition on time: use DELETE");
        }

        if (statement.Sources.Count == 0)
        {
            RequireLabels("a deletion without FROM", context.Database);
        }

        var series = new DeletedSeries(statement with { Condition = condition.Rest }, condition.Range, context);
        Scope[] named = statement.IsOfOnePolicy ? _policies.InPolicy(_schema.DatabaseName(null), context.Policy) : RequestScopes();
        (Scope Scope, Measurement[] Found)[] scopes = [.. named.Select(scope => (scope, series.Measurements(scope)))];
        var shared = new SharedSeries(scopes[0].Scope, context.Database, context);
        Apply(
            shared.Confine(scopes.SelectMany(own => series.Selectors(own.Scope, own.Found)), condition.Range),
            condition.Range,
            condition.Rest is not null ? [] : scopes.SelectMany(own => PeriodRemovals(
                own.Scope,
                own.Found.Select(found => found.Name),
                period => (own.Scope.Policy ?? period.Policy) == period.Policy && shared.Owns(period.Policy)
                    && condition.Range.Intersect(period.Range) == period.Range)));
    }

    /// <summary>Returns the selectors of a deletion from one policy, for a caller whose response cannot carry warnings.</summary>
    public LabelMatcher[][] SelectorsInPolicy(DeleteStatement statement, TimeRange range, string database, string? policy)
    {
        if (statement is { Sources: [], Condition: null })
        {
            RequireLabels("a deletion without a predicate", database);
        }

        return SelectorsInScope(statement, range, database, _schema.ScopesOf(database)[^1], policy);
    }

    /// <summary>Returns the selectors of all that a query of one policy reads: in the default database, also the series without its label.</summary>
    public LabelMatcher[][] SelectorsAsRead(DeleteStatement statement, TimeRange range, string database, string? policy) =>
    [
        .. _schema.ScopesOf(database).Where(scope => _policies.Find(scope, policy) is not null)
            .SelectMany(scope => SelectorsInScope(statement, range, database, scope, policy)),
    ];

    /// <summary>Removes those of some fields from the catalog that have no value in any policy. Deletes no sample.</summary>
    public void ForgetEmptyFields(string database, string measurement, string[] names)
    {
        IEnumerable<SchemaChange> removals =
            from scope in _schema.ScopesOf(database)
            from found in _schema.Find(scope, new MeasurementSource(null, null, measurement), [])
            from field in scope.Schema.FieldsOf(measurement).Values
            where names.Contains(field.Name) && !_schema.HasValues(found, field.Name, [], TimeRange.All)
            select new SchemaChange(scope.CatalogName, field, IsRemoval: true);
        Apply([], TimeRange.All, removals);
    }

    public void DropMeasurement(DropMeasurementStatement statement)
    {
        var deletion = new DeleteStatement([new MeasurementSource(null, null, statement.Measurement)], null, AllowsTime: false) { Field = statement.Field };
        (List<LabelMatcher[]> selectors, IEnumerable<SchemaChange> removals) = ([], []);
        foreach (Measurement found in RequestScopes().SelectMany(new DeletedSeries(deletion, TimeRange.All, context).Measurements))
        {
            IEnumerable<SchemaEntry> tag = found.Scope.Schema.DatabaseTags.Values.Where(entry => statement.Field is null && entry.Measurement == found.Name);
            bool dropsAllFields = found.Scope.Schema.FieldsOf(found.Name).Keys.All(found.Fields.ContainsKey);
            IEnumerable<SchemaEntry> columns = dropsAllFields ? RecordedTags(found.Scope).Where(own => own.Measurement == found.Name) : [];
            IEnumerable<SchemaEntry> mapping = found.Scope.Schema.Mappings.Values.Where(own => dropsAllFields && own.Measurement == found.Name);
            IEnumerable<SchemaEntry> rule = found.Scope.Schema.Duplicates.Values.Where(own => dropsAllFields && own.Measurement == found.Name);
            var shared = new SharedSeries(found.Scope, context.Database, context);
            selectors.AddRange(shared.Confine(found.DeletionSelectors(), TimeRange.All));
            if (!shared.IsUsedByOthers(found))
            {
                removals = removals.Concat(Removals(found.Scope, found.Fields.Values.Concat(tag).Concat(columns).Concat(mapping).Concat(rule)));
            }
        }

        Apply(selectors, TimeRange.All, removals); // one deletion, so that no query sees a part of it
    }

    public void DropDatabase(string name)
    {
        RequireLabels("DROP DATABASE", name);
        if (name == SchemaNames.DefaultDatabase)
        {
            throw new StatementException(
                $"the database {name} also holds the series of all other protocols, and cannot be dropped: use DELETE or DROP MEASUREMENT");
        }

        // Without its marker, the name would read the shared series again.
        Scope scope = _schema.ScopesOf(name)[0];
        IEnumerable<SchemaEntry> entries = scope.Schema.Entries.Where(entry => entry is not TagEntry && entry != DatabaseSchema.SeparationMarker);
        Apply([SeriesOfDatabase(scope, name)], TimeRange.All, Removals(scope, entries.Concat(RecordedTags(scope))));
        StatementContext.Wait(context.Store.RemoveDatabaseAsync(name));
    }

    public void DropPolicy(DropPolicyStatement statement)
    {
        Scope scope = _schema.ScopesOf(statement.Database)[^1];
        PolicyEntry[] declared = _policies.Declared(scope);
        if (declared.Concat(_policies.Undeclared(scope)).FirstOrDefault(policy => policy.Name == statement.Name) is not { } dropped)
        {
            return;
        }

        if (dropped.Data == BaseData.Unassigned)
        {
            string note = $"the data of {dropped.Name} is kept, because {PolicyReader.UnassignedNote(scope)}";
            context.Notes.Warn(declared.Count(policy => policy.IsBase) > 1 ? note : throw new StatementException($"nothing was dropped: {note}"));
            Apply([], TimeRange.All, Removals(scope, [dropped]));
            return;
        }

        if (scope.IsUnifiedDefault && dropped.IsBase && _schema.UnownedMetrics(scope with { Policy = dropped.Label }, [], TimeRange.All).Any())
        {
            throw new StatementException(
                $"the retention policy {dropped.Name} also holds the series of all other protocols, and cannot be dropped: use DELETE or DROP MEASUREMENT");
        }

        var shared = new SharedSeries(scope, statement.Database, context);
        shared.RequireOwn(dropped);
        LabelMatcher[] ofPolicy = DeletedSeries.All(scope with { Policy = dropped.Label });
        LabelMatcher[][] all = [DeletedSeries.MetricsOf(scope, context)?.Confine(ofPolicy, TimeRange.All, context.Stop) ?? ofPolicy];

        // A database without any policy would count as one of an earlier release.
        SchemaChange[] replacement = scope.Schema.DeclaredPolicies.Count == 1 && declared.Contains(dropped)
            ? [new(scope.CatalogName, PolicyEntry.Autogen with { IsBase = !_policies.Undeclared(scope).Any(own => own.Name == PolicyEntry.Autogen.Name) })]
            : [];
        IEnumerable<SchemaChange> periods = PeriodRemovals(scope, scope.Schema.Measurements.Keys, period => period.Policy == dropped.Label);
        IEnumerable<SchemaEntry> tags = RecordedTags(scope).Where(tag => tag.Policy == dropped.Label && tag != TagEntry.AllRecorded);
        Apply(
            dropped.IsBase ? shared.Confine(all, TimeRange.All) : all,
            TimeRange.All,
            Removals(scope, [dropped]).Concat(replacement).Concat(periods).Concat(Removals(scope, tags)));
    }

    private static IEnumerable<SchemaChange> Removals(Scope scope, IEnumerable<SchemaEntry> entries) =>
        entries.Select(entry => new SchemaChange(scope.CatalogName, entry, IsRemoval: true));

    private LabelMatcher[] SeriesOfDatabase(Scope scope, string name)
    {
        LabelMatcher[] all = DeletedSeries.All(scope);
        LabeledMetrics metrics = DeletedSeries.MetricsOf(scope, context)!;
        if (context.Store.Databases.Listed.Contains(name))
        {
            return metrics.Confine(all, TimeRange.All, context.Stop);
        }

        // A request that names a database lists it. So these metrics have brought the label themselves.
        string[] others = metrics.FindDoubtful(all, TimeRange.All, context.Stop);
        if (others is [_, ..])
        {
            context.Notes.Warn($"the metrics {LabeledMetrics.Describe(others)} are kept, because their label db is their own");
        }

        return LabeledMetrics.Without(all, others);
    }

    private LabelMatcher[][] SelectorsInScope(DeleteStatement statement, TimeRange range, string database, Scope scope, string? policy)
    {
        PolicyEntry named = _policies.Get(scope, policy);
        var shared = new SharedSeries(scope, database, context);
        shared.RequireOwn(named);
        Scope[] parts = [.. _policies.LabeledPartOf(scope, named).Prepend(named).Select(part => scope with { Policy = part.Label })];
        var series = new DeletedSeries(statement, range, context);
        if (policy is not null)
        {
            _policies.WarnOfUnassigned(parts[0], range, series.Measurements);
        }

        LabelMatcher[][] selectors = shared.Confine(parts.SelectMany(part => series.Selectors(part, series.Measurements(part))), range);
        return context.Notes.Warnings is [var warning, ..] ? throw new StatementException(warning) : selectors;
    }

    // Read after the samples are deleted, since a deletion first records the tags of an earlier release.
    private IEnumerable<TagEntry> RecordedTags(Scope scope)
    {
        foreach (TagEntry tag in context.Store.Schema.Read(scope.CatalogName).Tags.Values.SelectMany(tags => tags))
        {
            yield return tag;
        }
    }

    // Reads the catalog again after the samples are deleted, and leaves a field alone that a writer has changed meanwhile.
    private IEnumerable<SchemaChange> PeriodRemovals(Scope scope, IEnumerable<string> measurements, Predicate<TypePeriod> isDeleted) =>
        from field in measurements.SelectMany(name => scope.Schema.FieldsOf(name).Values)
        where field.Periods.Any(period => isDeleted(period))
        let present = context.Store.Schema.Read(scope.CatalogName).FieldsOf(field.Measurement).GetValueOrDefault(field.Name)
        where present is not null && present.Periods.SequenceEqual(field.Periods)
        select new SchemaChange(scope.CatalogName, present.Without(isDeleted));

    private Scope[] RequestScopes() => _schema.ExistingScopes(_schema.DatabaseName(null));

    private void RequireLabels(string what, string? database)
    {
        if (_schema.ScopesOf(database ?? SchemaNames.DefaultDatabase)[0].Database is null)
        {
            throw new StatementException($"{what} is rejected, because all databases share their series in this data directory: name the measurements instead");
        }
    }

    private void Apply(IEnumerable<LabelMatcher[]> selectors, TimeRange range, IEnumerable<SchemaChange> changes)
    {
        if (selectors.ToArray() is [_, ..] all && !range.IsEmpty)
        {
            context.Store.DeleteAsync(all, range, context.Stop).GetAwaiter().GetResult();
        }

        if (changes.ToArray() is [_, ..] some)
        {
            context.ChangeSchema(some);
        }
    }
}
