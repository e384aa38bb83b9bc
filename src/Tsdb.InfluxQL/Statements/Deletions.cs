using Tsdb.InfluxQL.Analysis;
using Tsdb.InfluxQL.Schema;
using Tsdb.InfluxQL.Storage;
using Tsdb.InfluxQL.Syntax.Tree;
using Tsdb.InfluxQL.Time;
using Tsdb.InfluxQL.Values;
using Tsdb.Model.Labels;
using Tsdb.Model.Matching;
using Tsdb.Model.Schema;
using Tsdb.Model.Time;
using MatchType = Tsdb.Model.Matching.MatchType;

namespace Tsdb.InfluxQL.Statements;

/// <summary>Executes the statements that delete samples. Samples go before their catalog entries, so an interrupted statement can be repeated.</summary>
internal sealed class Deletions(StatementContext context)
{
    private static readonly LabelMatcher AnyMetric = new(MatchType.NotEqual, LabelNames.MetricName, "");

    private readonly SchemaReader _schema = new(context) { IncludesRetained = true };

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
            RequireLabels("a deletion without FROM");
        }

        var selectors = new List<LabelMatcher[]>();
        foreach (Scope scope in _schema.ExistingScopes(_schema.DatabaseName(null)))
        {
            Measurement[] measurements = [.. statement.Sources.SelectMany(source => _schema.Find(scope, source, [SchemaNames.ValueField]))];
            RejectFields(
                condition.Rest, statement.Sources.Count == 0 ? scope.Schema.Measurements.Values : measurements.Select(measurement => measurement.Fields));
            selectors.AddRange(statement.Sources.Count == 0
                ? TagConditions.Alternatives(condition.Rest, tag => scope.LabelOf("", tag)).Select(tags => (LabelMatcher[])[.. All(scope), .. tags])
                : from measurement in measurements
                  from tags in TagConditions.Alternatives(condition.Rest, measurement.LabelOf)
                  from selector in measurement.DeletionSelectors()
                  select (LabelMatcher[])[.. selector, .. tags]);
        }

        Apply(selectors, condition.Range, []);
    }

    public void DropMeasurement(DropMeasurementStatement statement)
    {
        foreach (Scope scope in _schema.ExistingScopes(_schema.DatabaseName(null)))
        {
            foreach (Measurement found in Find(scope, statement.Measurement, statement.Field ?? SchemaNames.ValueField))
            {
                Measurement dropped = statement.Field is null ? found : found.Only([statement.Field]);
                IEnumerable<SchemaEntry> tag = statement.Field is null ? scope.Schema.DatabaseTags.Values.Where(entry => entry.Measurement == found.Name) : [];
                Apply(dropped.DeletionSelectors(), TimeRange.All, Removals(scope, dropped.Fields.Values.Concat(tag)));
            }
        }
    }

    public void DropDatabase(string name)
    {
        RequireLabels("DROP DATABASE");
        if (name == SchemaNames.DefaultDatabase)
        {
            throw new StatementException(
                $"the database {name} also holds the series of all other protocols, and cannot be dropped: use DELETE or DROP MEASUREMENT");
        }

        Scope scope = _schema.ScopesOf(name)[0];
        Apply([All(scope)], TimeRange.All, Removals(scope, scope.Schema.Entries));
        StatementContext.Wait(context.Store.RemoveDatabaseAsync(name));
    }

    public void DropPolicy(DropPolicyStatement statement)
    {
        Scope scope = _schema.ScopesOf(statement.Database)[^1];
        if (scope.Schema.Policies.FirstOrDefault(policy => policy.Name == statement.Name) is not { } dropped)
        {
            return;
        }

        if (dropped.IsBase)
        {
            RequireLabels("dropping the base retention policy");
        }

        Apply([All(scope with { Policy = dropped.Label })], TimeRange.All, Removals(scope, [dropped]));
    }

    /// <summary>Returns the selectors of exactly the series of a measurement.</summary>
    public IEnumerable<LabelMatcher[]> SelectorsOf(string database, string measurement) =>
        _schema.ScopesOf(database).SelectMany(scope => Find(scope, measurement, SchemaNames.ValueField)).SelectMany(found => found.DeletionSelectors());

    private static LabelMatcher[] All(Scope scope) => [AnyMetric, .. scope.Matchers()];

    private static SchemaChange[] Removals(Scope scope, IEnumerable<SchemaEntry> entries) =>
        [.. entries.Select(entry => new SchemaChange(scope.CatalogName, entry, IsRemoval: true))];

    private static void RejectFields(Expression? condition, IEnumerable<IReadOnlyDictionary<string, FieldEntry>> measurements)
    {
        IEnumerable<Variable> names = condition?.Walk().OfType<Variable>() ?? [];
        if (names.FirstOrDefault(name => name.Role != VariableRole.Tag && measurements.Any(fields => fields.ContainsKey(name.Name))) is { } field)
        {
            throw new StatementException($"a deletion takes conditions on tags and time only, but {field.Name} is a field");
        }
    }

    private IEnumerable<Measurement> Find(Scope scope, string measurement, string field) =>
        _schema.Find(scope, new MeasurementSource(null, null, measurement), [field]);

    private void RequireLabels(string what)
    {
        if (!context.Store.DatabasesAreLabels)
        {
            throw new StatementException($"{what} is rejected, because all databases share their series in this data directory: name the measurements instead");
        }
    }

    private void Apply(IEnumerable<LabelMatcher[]> selectors, TimeRange range, SchemaChange[] removals)
    {
        if (!range.IsEmpty && selectors.ToArray() is { Length: > 0 } all)
        {
            context.Store.DeleteAsync(all, range, context.Stop).GetAwaiter().GetResult();
        }

        if (removals.Length > 0)
        {
            context.ChangeSchema(removals);
        }
    }
}
