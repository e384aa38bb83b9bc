using System.Text;
using Tsdb.InfluxQL.Analysis;
using Tsdb.InfluxQL.Rows;
using Tsdb.InfluxQL.Syntax.Tree;
using Tsdb.Model.Matching;
using Tsdb.Model.Reading;
using Tsdb.Model.Schema;
using Tsdb.Model.Time;
using Tsdb.Tables.Schema;
using Tsdb.Tables.Storage;
using Tsdb.Tables.Values;

namespace Tsdb.InfluxQL.Statements;

/// <summary>Writes databases as line protocol, in the layout of InfluxDB's dumps.</summary>
/// <remarks>Skips what <see cref="LineSyntax"/> rejects, and values that are not finite. The supplement adds those.</remarks>
internal sealed class LineExport(StatementContext context, LineExport.Supplement supplement)
{
    private const int FieldsPerPass = 256; // a pass holds each of its fields for each series, even if most have only one

    private readonly SchemaReader _schema = new(context);

    /// <summary>Returns further text for the series of one database and policy, which the matchers select, as of the export's read point.</summary>
    public delegate IEnumerable<ReadOnlyMemory<byte>> Supplement(IReadOnlyList<LabelMatcher> matchers, IReadPoint? point);

    /// <param name="database">The database; null for all.</param>
    /// <param name="range">The range.</param>
    public IEnumerable<ReadOnlyMemory<byte>> Export(string? database, TimeRange range)
    {
        string[] databases = [.. (database is null ? _schema.StoredDatabases() : [database]).Where(LineSyntax.IsContextName)];
        Scope[][] scopes = [.. databases.Select(name => _schema.ExistingScopes(name).Select(scope => _schema.WithUnlisted(scope)).ToArray())];
        IEnumerable<string> definitions = databases.Zip(scopes, (name, own) => name == SchemaNames.DefaultDatabase ? "" : Define(name, PoliciesOf(own[^1])));
        yield return Text($"# INFLUXDB EXPORT: precision=ns\n# DDL\n{string.Concat(definitions)}# DML\n");

        // Series without a database come before the first comment that names one.
        foreach (Scope scope in scopes.SelectMany(own => own).OrderBy(scope => scope.CatalogName is not ""))
        {
            // The first field with a metric name owns it, so the fields that do not own theirs come last.
            bool[] rounds = scope.Schema.Entries.OfType<FieldEntry>().Any(LacksMetricName) ? [false, true] : [false];
            PolicyEntry[] policies = PoliciesOf(scope);
            foreach ((bool lacksName, PolicyEntry policy) in rounds.SelectMany(_ => policies, ValueTuple.Create))
            {
                Measurement[] measurements =
                [
                    .. _schema.Listed(scope with { Policy = policy.Label }, range, _ => true).OrderBy(measurement => measurement.Name, Utf8Order.Instance)
                        .Select(all => all.Only(all.Fields.Values.Where(field => LacksMetricName(field) == lacksName).Select(field => field.Name))),
                ];
                string named = (scope.Database ?? database) is { Length: > 0 } name ? $"# CONTEXT-DATABASE:{name}\n" : "";
                byte[] heading = Text($"{named}# CONTEXT-RETENTION-POLICY:{policy.Name}\n");
                IEnumerable<ReadOnlyMemory<byte>> parts = measurements.SelectMany(Plans).SelectMany(plan => Lines(plan, range))
                    .Concat(lacksName ? [] : supplement([.. (scope with { Policy = policy.Label }).Matchers()], context.Snapshot?.Point));
                bool isNamedIfEmpty = measurements.Length > 0 || !policies.SequenceEqual([PolicyEntry.Autogen]);
                foreach ((int index, ReadOnlyMemory<byte> lines) in (isNamedIfEmpty ? parts.DefaultIfEmpty() : parts).Index())
                {
                    if (index == 0)
                    {
                        yield return heading;
                    }

                    yield return lines;
                }
            }
        }
    }

    /// <summary>Returns the DDL of a database, without the durations, by which InfluxDB would reject what is kept here unless they are enforced.</summary>
    public static string Define(string database, PolicyEntry[] policies) => string.Concat(
        from policy in policies
        where !policy.IsBase
        select $"CREATE RETENTION POLICY {Quote(policy.Name)} ON {Quote(database)} DURATION INF REPLICATION 1{(policy.IsDefault ? " DEFAULT" : "")}\n")
        .Insert(0, policies is [{ IsBase: true } first, ..] && !policies.SequenceEqual([PolicyEntry.Autogen])
            ? $"CREATE DATABASE {Quote(database)} WITH NAME {Quote(first.Name)}\n"
            : $"CREATE DATABASE {Quote(database)}\n");

    /// <summary>Returns one policy for each label, the base policy first. Series that several policies share go to the default one.</summary>
    public static PolicyEntry[] InOrder(IEnumerable<PolicyEntry> policies) =>
    [
        .. policies.Where(policy => LineSyntax.IsContextName(policy.Name))
            .OrderBy(policy => (!policy.IsBase, policy.IsBase && !policy.IsDefault)).DistinctBy(policy => policy.Label),
    ];

    private static bool LacksMetricName(FieldEntry field) => !field.OwnsMetricName && field.NumericType != FieldType.None;

    private static byte[] Text(string text) => Encoding.UTF8.GetBytes(text);

    private static string Quote(string name) => $"\"{name.Replace("\\", "\\\\", StringComparison.Ordinal).Replace("\"", "\\\"", StringComparison.Ordinal)}\"";

    private PolicyEntry[] PoliciesOf(Scope scope) => InOrder(scope.Policies.Concat(new PolicyReader(context).Undeclared(scope)));

    // SELECT * GROUP BY *. A field with several types has a pass for its strings, and one for each period of its other types.
    private IEnumerable<SelectPlan> Plans(Measurement measurement)
    {
        string[] tags = [.. _schema.TagKeys(measurement, [], TimeRange.All).Distinct().Order(Utf8Order.Instance)];
        return from field in measurement.Fields.Values
               let strings = (Range: TimeRange.All, Types: field.Types.Intersect([FieldType.Text]).ToArray())
               from part in field.FloatTypesOverTime(measurement.Scope.Policy!).Append(strings)
               where part.Types.Length > 0
               let variable = new Variable(field.Name, VariableRole.Field, part.Types.Aggregate(FieldTypes.Combine)) { IsInferred = true }
               group variable by (part.Range, IsSecond: variable.Type == FieldType.Text && field.Types.Length > 1) into pass
               from fields in pass.Chunk(FieldsPerPass)
               select new SelectPlan
               {
                   Measurements = [measurement],
                   Columns = [.. fields.Select(field => new Column(field.Name, field, field.Type, ColumnKind.Field))],
                   Variables = fields,
                   GroupTags = tags,
                   Range = pass.Key.Range,
               };
    }

    private IEnumerable<ReadOnlyMemory<byte>> Lines(SelectPlan plan, TimeRange range) =>
        new LineText(plan.Columns) { SkipsInexpressible = true }.Format(SelectExecutor.StreamByTime(plan, range, context), measurement: null);
}
