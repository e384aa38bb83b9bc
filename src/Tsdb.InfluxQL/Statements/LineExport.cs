using System.Text;
using Tsdb.InfluxQL.Analysis;
using Tsdb.InfluxQL.Rows;
using Tsdb.InfluxQL.Scanning;
using Tsdb.InfluxQL.Schema;
using Tsdb.InfluxQL.Storage;
using Tsdb.InfluxQL.Syntax.Tree;
using Tsdb.InfluxQL.Values;
using Tsdb.Model.Errors;
using Tsdb.Model.Schema;
using Tsdb.Model.Time;

namespace Tsdb.InfluxQL.Statements;

/// <summary>Writes databases as line protocol, in the layout of InfluxDB's dumps. Reads in slices of time that fit the memory budget.</summary>
/// <remarks>Skips what <see cref="LineSyntax"/> rejects. The caller counts that beforehand, because its report precedes the lines.</remarks>
internal sealed class LineExport(StatementContext context)
{
    private const long FirstSliceNs = 60 * Timestamps.NsPerSecond;
    private const long SliceBytes = 16 << 20;

    private readonly SchemaReader _schema = new(context);

    /// <param name="database">The database; null for all.</param>
    /// <param name="range">The range.</param>
    public IEnumerable<ReadOnlyMemory<byte>> Export(string? database, TimeRange range)
    {
        // A database that is not listed, because its label came through another protocol, is found in the index.
        string[] databases = !context.Store.DatabasesAreLabels ? [database ?? SchemaNames.DefaultDatabase]
            : database is not null ? [database]
            : [.. _schema.Databases().Union(context.Store.Series.LabelValues(SchemaNames.DatabaseLabel, context.Selection([], TimeRange.All), context.Stop))];
        databases = Array.FindAll(databases, LineSyntax.IsContextName);
        Scope[][] scopes = [.. databases.Select(name => _schema.ExistingScopes(name).Select(_schema.WithUnlisted).ToArray())];
        IEnumerable<string> definitions = databases.Zip(scopes, (name, own) => name == SchemaNames.DefaultDatabase ? "" : Define(name, own[^1].Schema));
        yield return Text($"# INFLUXDB EXPORT: precision=ns\n# DDL\n{string.Concat(definitions)}# DML\n");

        // Series without a database come before the first comment that names one.
        foreach (Scope scope in scopes.SelectMany(own => own).OrderBy(scope => scope.Database is not ""))
        {
            // The first field with a metric name owns it, so the fields that do not own theirs come last.
            bool[] rounds = scope.Schema.Entries.OfType<FieldEntry>().Any(IsShadowed) ? [false, true] : [false];
            PolicyEntry[] policies = [.. scope.Schema.Policies.Where(policy => LineSyntax.IsContextName(policy.Name)).OrderBy(policy => !policy.IsBase)];
            foreach ((bool isShadowed, PolicyEntry policy) in rounds.SelectMany(_ => policies, ValueTuple.Create))
            {
                Measurement[] measurements =
                [
                    .. _schema.Listed(scope with { Policy = policy.Label }, range, _ => true).OrderBy(measurement => measurement.Name, Utf8Order.Instance)
                        .Select(all => all.Only(all.Fields.Values.Where(field => IsShadowed(field) == isShadowed).Select(field => field.Name))),
                ];
                if (measurements.Length > 0 || !scope.Schema.DeclaredPolicies.IsEmpty)
                {
                    string named = (scope.Database ?? database) is { Length: > 0 } name ? $"# CONTEXT-DATABASE:{name}\n" : "";
                    yield return Text($"{named}# CONTEXT-RETENTION-POLICY:{policy.Name}\n");
                }

                foreach (ReadOnlyMemory<byte> lines in measurements.SelectMany(Plans).SelectMany(plan => Lines(plan, range)))
                {
                    yield return lines;
                }
            }
        }
    }

    private static bool IsShadowed(FieldEntry field) => !field.OwnsMetricName && field.NumericType != FieldType.None;

    // Without the durations, by which InfluxDB would reject what is kept here unless they are enforced.
    private static string Define(string database, DatabaseSchema schema) => string.Concat(
        from policy in schema.Policies
        where !policy.IsBase && LineSyntax.IsContextName(policy.Name)
        select $"CREATE RETENTION POLICY {Quote(policy.Name)} ON {Quote(database)} DURATION INF REPLICATION 1{(policy.IsDefault ? " DEFAULT" : "")}\n")
        .Insert(0, schema.Policies.FirstOrDefault(policy => policy.IsBase) is { } first && !schema.DeclaredPolicies.IsEmpty
            ? $"CREATE DATABASE {Quote(database)} WITH NAME {Quote(first.Name)}\n"
            : $"CREATE DATABASE {Quote(database)}\n");

    private static byte[] Text(string text) => Encoding.UTF8.GetBytes(text);

    private static string Quote(string name) => $"\"{name.Replace("\\", "\\\\", StringComparison.Ordinal).Replace("\"", "\\\"", StringComparison.Ordinal)}\"";

    // SELECT * GROUP BY *, and then the other values of the fields that have both strings and numbers.
    private IEnumerable<SelectPlan> Plans(Measurement measurement)
    {
        string[] tags = [.. _schema.TagKeys(measurement, [], TimeRange.All).Distinct().Order(Utf8Order.Instance)];
        Variable[][] passes =
        [
            [.. measurement.Fields.Values.Select(field => new Variable(field.Name, VariableRole.Field, field.DefaultType))],
            [
                .. from field in measurement.Fields.Values
                   where field.Types.Contains(FieldType.Text) && field.NumericType != FieldType.None
                   select new Variable(field.Name, VariableRole.Field, field.DefaultType == FieldType.Text ? field.NumericType : FieldType.Text),
            ],
        ];
        return passes.Where(fields => fields.Length > 0).Select(fields => new SelectPlan
        {
            Measurements = [measurement],
            Columns = [.. fields.Select(field => new Column(field.Name, field, field.Type, ColumnKind.Field))],
            Variables = fields,
            GroupTags = tags,
        });
    }

    private IEnumerable<ReadOnlyMemory<byte>> Lines(SelectPlan plan, TimeRange range)
    {
        var text = new LineText(plan.Columns) { SkipsInexpressible = true };
        (long samples, long bytes) = (context.Budget.HeldSamples, context.Budget.HeldBytes);
        List<GroupRows> first = SelectExecutor.Execute(plan with { GroupTags = [], Rows = new Page(1, 0) }, range, context);
        (long startNs, long spanNs) = (first.Count == 0 ? long.MaxValue : first[0].Rows.TimesNs[0], FirstSliceNs);
        while (startNs <= Math.Min(range.MaxTimeNs, Timestamps.LatestNs))
        {
            context.Release(samples, bytes);
            var slice = new TimeRange(startNs, Math.Min(range.MaxTimeNs, Math.Min(Timestamps.LatestNs, Timestamps.AddSaturating(startNs, spanNs - 1))));
            if (TryRead(plan, slice) is not { } series)
            {
                spanNs = Math.Max(1, spanNs / 16);
                continue;
            }

            foreach (ReadOnlyMemory<byte> lines in text.Format(series, measurement: null))
            {
                yield return lines;
            }

            // The cost of the series themselves does not shrink with the slice, so a slice also grows until it has several rows of each.
            bool isSmall = context.Budget.HeldBytes - bytes < SliceBytes || series.Sum(rows => (long)rows.Rows.Count) < 16L * series.Count;
            (startNs, spanNs) = (slice.MaxTimeNs + 1, isSmall ? long.CreateSaturating((Int128)spanNs * 4) : spanNs);
        }

        context.Release(samples, bytes);
    }

    private List<GroupRows>? TryRead(SelectPlan plan, TimeRange slice)
    {
        try
        {
            return SelectExecutor.Execute(plan, slice, context);
        }
        catch (LimitExceededException) when (slice.MinTimeNs < slice.MaxTimeNs)
        {
            return null;
        }
    }
}
