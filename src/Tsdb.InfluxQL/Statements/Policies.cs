using Tsdb.InfluxQL.Schema;
using Tsdb.InfluxQL.Storage;
using Tsdb.InfluxQL.Syntax.Tree;
using Tsdb.InfluxQL.Time;
using Tsdb.InfluxQL.Values;
using Tsdb.Model.Schema;
using Tsdb.Model.Time;

namespace Tsdb.InfluxQL.Statements;

/// <summary>Executes the statements that define and show databases and retention policies.</summary>
internal sealed class Policies(StatementContext context)
{
    private const long HourNs = 3600 * Timestamps.NsPerSecond;
    private const long DayNs = 24 * HourNs;

    private readonly SchemaReader _schema = new(context);

    public InfluxSeries ShowDatabases() => Tables.Of("databases", ["name"], _schema.Databases().Select(name => Tables.Row(name)));

    // Clients ask before the first write creates the database, so it need not exist.
    public InfluxSeries Show(string? database) => Tables.Of(
        null,
        ["name", "duration", "shardGroupDuration", "replicaN", "default"],
        _schema.ScopesOf(database ?? context.Database ?? SchemaNames.DefaultDatabase)[^1].Schema.Policies.Select(policy => (FieldValue[])
        [
            .. Tables.Row(policy.Name, DurationText.Of(policy.DurationNs), DurationText.Of(policy.ShardDurationNs)),
            FieldValue.From((long)policy.Replication),
            FieldValue.From(policy.IsDefault),
        ]));

    public void CreateDatabase(CreateDatabaseStatement statement)
    {
        if (statement.Name.Length == 0)
        {
            throw new StatementException("the name of a database cannot be empty");
        }

        if (statement.Policy is { } options)
        {
            Scope scope = _schema.ScopesOf(statement.Name)[^1];
            Create(scope, options with { Name = options.Name ?? PolicyEntry.Autogen.Name }, scope.Schema.DeclaredPolicies.IsEmpty ? [] : scope.Schema.Policies);
        }

        StatementContext.Wait(context.Store.AddDatabaseAsync(statement.Name));
    }

    public void Define(DefinePolicyStatement statement)
    {
        (Scope scope, PolicyOptions options) = (_schema.ExistingScopes(statement.Database)[^1], statement.Policy);
        IReadOnlyList<PolicyEntry> policies = scope.Schema.Policies;
        if (!statement.IsAlter)
        {
            Create(scope, options, policies);
            return;
        }

        PolicyEntry policy = policies.FirstOrDefault(policy => policy.Name == options.Name)
            ?? throw new StatementException($"retention policy not found: {options.Name}");
        Store(scope, policies, With(policy, options));
    }

    private static PolicyEntry With(PolicyEntry policy, PolicyOptions options)
    {
        long durationNs = options.DurationNs ?? policy.DurationNs;
        long keptShardNs = durationNs > 0 && durationNs < policy.ShardDurationNs ? 0 : policy.ShardDurationNs; // it has no effect here, so it gives way
        long shardNs = (options.ShardDurationNs ?? keptShardNs) is > 0 and long given ? Math.Max(given, HourNs)
            : durationNs is 0 or >= 180 * DayNs ? 7 * DayNs
            : durationNs >= 2 * DayNs ? DayNs
            : HourNs;
        return options.Name is "" ? throw new StatementException("the name of a retention policy cannot be empty")
            : options.Replication is 0 ? throw new StatementException("the replication factor must be at least 1")
            : durationNs is > 0 and < HourNs ? throw new StatementException("the duration of a retention policy must be at least 1h, or INF")
            : durationNs > 0 && durationNs < shardNs
                ? throw new StatementException($"the duration must be at least the shard duration, {DurationText.Of(shardNs)}")
            : policy with
            {
                DurationNs = durationNs,
                ShardDurationNs = shardNs,
                Replication = options.Replication ?? policy.Replication,
                IsDefault = policy.IsDefault || options.IsDefault,
            };
    }

    // The first policy that is created as the default becomes the base, and so takes over the series that have no policy label.
    private void Create(Scope scope, PolicyOptions options, IReadOnlyList<PolicyEntry> policies)
    {
        bool isBase = options.IsDefault && policies.All(policy => !policy.IsBase || policy.Name == PolicyEntry.Autogen.Name);
        int position = policies.Select(policy => policy.Position + 1).DefaultIfEmpty(0).Max();
        PolicyEntry created = With(new PolicyEntry(options.Name!, 0, 0, 1, IsDefault: false, isBase, position), options);
        if (policies.FirstOrDefault(policy => policy.Name == created.Name) is not { } existing)
        {
            if (isBase && created.Name != PolicyEntry.Autogen.Name && _schema.Listed(scope with { Policy = "" }, TimeRange.All, _ => true).Any())
            {
                context.Notes.Warn($"the retention policy {created.Name} takes over the existing data of autogen, and dropping it deletes that data");
            }

            Store(scope, policies, created);
        }
        else if (existing != created with { IsDefault = existing.IsDefault || created.IsDefault, IsBase = existing.IsBase, Position = existing.Position })
        {
            throw new StatementException($"retention policy already exists with other options: {created.Name}; change it with ALTER RETENTION POLICY");
        }
    }

    private void Store(Scope scope, IReadOnlyList<PolicyEntry> policies, PolicyEntry changed)
    {
        IEnumerable<PolicyEntry> others = policies.Where(policy => policy.Name != changed.Name)
            .Select(policy => policy with { IsDefault = policy.IsDefault && !changed.IsDefault, IsBase = policy.IsBase && !changed.IsBase });
        context.ChangeSchema([.. others.Prepend(changed).Select(policy => new SchemaChange(scope.CatalogName, policy))]);
    }
}
