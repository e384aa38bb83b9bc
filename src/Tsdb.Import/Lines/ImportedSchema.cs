using System.Text.Json;
using Tsdb.Ingest.LineProtocol;
using Tsdb.Model.Labels;
using Tsdb.Model.Schema;
using Tsdb.Model.Time;

namespace Tsdb.Import.Lines;

/// <summary>Adds the <see cref="SchemaLine"/>s of one request to the catalog, as writes of line protocol would. Not thread-safe.</summary>
/// <remarks>It only adds. The types of an existing field are joined, and an existing database keeps its base and its default policy.</remarks>
/// <param name="catalog">The tenant's catalog.</param>
/// <param name="databases">Its databases.</param>
/// <param name="generation">What <see cref="ISchemaCatalog.BeginWriteAsync"/> has returned.</param>
internal sealed class ImportedSchema(ISchemaCatalog catalog, DatabaseResolver databases, long generation)
{
    private readonly HashSet<string> _changed = [];

    /// <summary>Applies the member <c>schema</c> of a line with these labels.</summary>
    /// <returns>Why it is rejected; null if it is not.</returns>
    /// <exception cref="JsonException">It is malformed.</exception>
    public string? Add(LabelSet labels, JsonElement member)
    {
        if (member.GetProperty("version").GetInt32() is not SchemaLine.CurrentVersion and int version)
        {
            return $"the schema has format version {version}, but this release reads version {SchemaLine.CurrentVersion}";
        }

        SchemaLine line = member.Deserialize(SchemaLineJson.Default.SchemaLine)!;
        if (!IsValid(line))
        {
            return "the schema has an invalid name, type or period";
        }

        ResolvedDatabase database = databases.OfSeries(labels[SchemaNames.DatabaseLabel]);
        _changed.Add(database.Name);
        if (line.Policies is { } policies)
        {
            DumpPolicies.Declare(catalog, database, policies, line.DefaultPolicy ?? policies[0]);
        }

        database.DeclareFirstPolicy(catalog);
        if (line.DatabaseTag is { } tag)
        {
            catalog.RegisterDatabaseTag(database.Label, tag.Measurement, tag.Label);
        }

        return line.Field is { } field ? Register(database.Label, field, labels[SchemaNames.PolicyLabel]) : null;
    }

    /// <summary>Returns the label, such as <c>exported_db</c>, that holds a table's tag <c>db</c>; null if none does.</summary>
    public string? FindDatabaseTag(ResolvedDatabase database, string measurement) =>
        catalog.ReadCached(database.Label).DatabaseTags.GetValueOrDefault(measurement)?.Label;

    /// <summary>Completes when the added entries are durable.</summary>
    public async Task SaveAsync(CancellationToken cancellationToken)
    {
        if (_changed.Count == 0)
        {
            return;
        }

        foreach (string name in _changed)
        {
            await databases.TryRegisterAsync(name).ConfigureAwait(false);
        }

        await catalog.SaveAsync(generation, cancellationToken).ConfigureAwait(false);
    }

    private static bool IsValid(SchemaLine line)
    {
        bool hasValidPolicies = line.Policies is null || (line.Policies.Length is > 0 and <= LineContext.MaxNames && line.Policies.All(IsPolicy));
        bool hasValidTag = line.DatabaseTag is not { } tag || (LineSyntax.IsMeasurement(tag.Measurement) && LineSyntax.IsKey(tag.Label));
        return hasValidPolicies && hasValidTag && (line.Field is null || IsValid(line.Field));

        static bool IsPolicy(string? name) => name is { Length: > 0 } && LineSyntax.IsContextName(name);
    }

    private static bool IsValid(SchemaLine.NumericField field)
    {
        bool hasValidNames = LineSyntax.IsMeasurement(field.Measurement) && LineSyntax.IsKey(field.Name);
        bool hasValidPeriods = field.Periods.All(period => period is not null && IsNumeric(period.Type) && period.MinTimeNs <= period.MaxTimeNs);
        return hasValidNames && hasValidPeriods && field.Types.All(IsNumeric) && field.Types.Length + field.Periods.Length > 0;

        static bool IsNumeric(FieldType type) => type is FieldType.Float64 or FieldType.Signed64 or FieldType.Unsigned64 or FieldType.Bool;
    }

    // A request that names a policy moves all samples there, and so their periods.
    private string? Register(string database, SchemaLine.NumericField field, string requestedPolicy)
    {
        FieldType firstType = field.Types is [var first, ..] ? first : field.Periods[0].Type;
        DatabaseSchema schema = catalog.ReadCached(database);
        FieldEntry expected = schema.Describe(field.Measurement, field.Name, firstType);

        // The owner of the name may have no rows in the export. A new field then leaves the name free, since its series have the label of their field.
        bool isNew = schema.FieldsOf(field.Measurement).GetValueOrDefault(field.Name) is null or { Types: [FieldType.Text] };
        if (expected.OwnsMetricName != field.OwnsMetricName && (field.OwnsMetricName || !isNew))
        {
            return $"the metric {expected.MetricName} belongs to another field here than in the export; export with --format lp instead";
        }

        IEnumerable<(FieldType Type, TypePeriod? Period)> typed =
        [
            .. field.Types.Select(type => (type, (TypePeriod?)null)),
            .. from period in field.Periods
               let policy = requestedPolicy.Length > 0 ? requestedPolicy : period.Policy
               select (period.Type, (TypePeriod?)new TypePeriod(policy, period.Type, new TimeRange(period.MinTimeNs, period.MaxTimeNs))),
        ];
        foreach ((FieldType type, TypePeriod? period) in typed)
        {
            if (catalog.Register(database, field.Measurement, field.Name, type, period, field.OwnsMetricName) is null)
            {
                return "the schema catalog is full";
            }
        }

        return null;
    }
}
