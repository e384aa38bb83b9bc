using Tsdb.Embedded;
using Tsdb.Model.Labels;
using Tsdb.Model.Matching;
using Tsdb.Model.Reading;
using Tsdb.Model.Schema;

namespace Tsdb.AspNetCore.Endpoints.Export;

/// <summary>Finds what InfluxQL would miss after an export is imported.</summary>
internal sealed class InfluxOmissions(OpenDatabase database, SeriesSelection[] selections, CancellationToken cancellationToken)
{
    private const string Remedy = "use /api/v1/export?format=lp";

    /// <summary>For the formats that hold PromQL's series.</summary>
    /// <param name="schema">Describes the exported series.</param>
    /// <param name="typed">Adds strings and wide integers to an export that has the schema too; null if it has neither.</param>
    public IEnumerable<Omission> OfSeries(ExportedSchema schema, TypedValues? typed)
    {
        (HashSet<string> strings, HashSet<string> integers) = FieldsWithOmittedValues(typed);
        yield return new Omission("stringFields", "String fields omitted", Remedy).Add(strings);
        yield return new Omission("roundedFields", "Fields whose integers of 2^53 or more are rounded", Remedy).Add(integers);

        var fields = new Omission("fieldSchemas", "Fields exported as float metrics, with InfluxQL's names and types omitted", Remedy);
        var policies = new Omission("retentionPolicies", "Retention policies whose definitions are omitted", Remedy);
        Omission durations = Durations();
        foreach (ExportedSchema.SelectedDatabase selected in schema.Databases)
        {
            IEnumerable<FieldEntry> omittedFields = typed is null ? selected.NumericFields.Where(NeedsSchema) : [];
            IEnumerable<PolicyEntry> omittedPolicies = selected.NamedPolicies.Where(policy => typed is null || policy.Owner.Length > 0);
            fields.Add(omittedFields.Select(field => Name(selected.Label, field.Measurement, field.Name)));
            policies.Add(omittedPolicies.Select(policy => Name(selected.Label, policy.Name)));
            durations.Add(selected.Schema.Policies.Where(policy => policy.DurationNs > 0).Select(policy => Name(selected.Label, policy.Name)));
        }

        yield return fields;
        yield return policies;
        yield return durations;
        yield return Rollups();
    }

    /// <summary>For line protocol, of one database or, for null, all.</summary>
    public IEnumerable<Omission> OfLines(string? only)
    {
        Omission durations = Durations();
        var queries = new Omission("continuousQueries", "Continuous queries omitted", "copy them from SHOW CONTINUOUS QUERIES");
        var roles = new Omission("policyRoles", "Databases whose policies share series or lack a default or base, which an import changes", "use tsdb backup");
        foreach (string name in only is not null && database.Databases.Resolve(only) is { IsShared: false } own ? [own.Label] : database.Data.Schema.Databases)
        {
            DatabaseSchema schema = database.Data.Schema.Read(name);
            durations.Add(schema.Policies.Where(policy => policy.DurationNs > 0).Select(policy => Name(name, policy.Name)));
            queries.Add(schema.ContinuousQueries.Keys.Select(query => Name(name, query)));
            roles.Add(schema.Policies.Count(policy => policy.IsBase) == 1 && schema.Policies.Any(policy => policy.IsDefault) ? [] : [name]);
        }

        return [durations, queries, roles, UnrecordedFields(), Rollups()];
    }

    private static Omission Durations() => new("policyDurations", "Durations of retention policies omitted", "set them with ALTER RETENTION POLICY");

    // A metric without a schema is a measurement with the float field "value".
    private static bool NeedsSchema(FieldEntry field) => field is not { Name: SchemaNames.ValueField, OwnsMetricName: true, Types: [FieldType.Float64] };

    private static string Name(params string[] parts) => string.Join('.', parts.Where(part => part.Length > 0));

    private static string FieldOf(LabelSet series)
    {
        string key = series[SchemaNames.FieldLabel];
        return Name(series[SchemaNames.DatabaseLabel], SchemaNames.MeasurementOf(series[LabelNames.MetricName], key), key);
    }

    // An exact copy outlives a write of a small integer at its time, so only a current one counts.
    private (HashSet<string> Strings, HashSet<string> Integers) FieldsWithOmittedValues(TypedValues? typed)
    {
        (HashSet<string> strings, HashSet<string> integers) = ([], []);
        HashSet<string> mixedKeys =
        [
            .. from name in database.Data.Schema.Databases
               from entry in database.Data.Schema.Read(name).Entries.OfType<FieldEntry>()
               where entry.SharesTypedSeries
               select entry.Name,
        ];
        foreach ((LabelSet series, _, _) in new CurrentValues(database, selections, new SeriesSchemas(database), cancellationToken).Read(OmittedCopies))
        {
            integers.Add(FieldOf(series));
        }

        return (strings, integers);

        // It notes the strings on the way.
        IEnumerable<(long TimestampNs, FieldValue Value)> OmittedCopies(LabelSet series, ISeriesCursor cursor)
        {
            (string field, bool isMixed) = (FieldOf(series), mixedKeys.Contains(series[SchemaNames.FieldLabel]));
            (bool Strings, bool Integers) covered = typed?.Covers(series) ?? default;
            for (IHistogramReader values = cursor.Histograms; MayOmitMore(field, isMixed) && values.MoveNext();)
            {
                bool isString = values.Encoded[0] == OpaqueValue.TextTag;
                if (isString && !covered.Strings)
                {
                    strings.Add(field);
                }

                bool hasOmittedCopy = isString ? !values.ShadowedInteger.IsEmpty : !covered.Integers;
                if (hasOmittedCopy && !integers.Contains(field))
                {
                    yield return (values.TimestampNs, OpaqueValue.Decode(isString ? values.ShadowedInteger : values.Encoded));
                }
            }
        }

        bool MayOmitMore(string field, bool isMixed) => !strings.Contains(field) || (isMixed && !integers.Contains(field));
    }

    // Here, m_f is also the field f of m. Imported, it is only a measurement.
    private Omission UnrecordedFields() =>
        new Omission("unrecordedFields", "Metrics without a recorded field, which become measurements with the field value", "the JSON format keeps them").Add(
            from selection in selections
            from resolved in ValuesOf(SchemaNames.DatabaseLabel, selection).Append("").Select(database.Databases.OfSeries).Distinct()
            where resolved is not { Name: "", IsShared: false }
            let name = resolved.Label
            let owners = database.Data.Schema.Read(name).Owners
            let matcher = resolved.IsShared ? database.Databases.MatcherOf(resolved) : LabelMatcher.OneOf(SchemaNames.DatabaseLabel, [name])
            let own = selection with { Matchers = [.. selection.Matchers, matcher] }
            from metric in ValuesOf(LabelNames.MetricName, own)
            where metric.Contains('_', StringComparison.Ordinal) && !owners.ContainsKey(metric)
            select Name(name, metric));

    private IReadOnlyList<string> ValuesOf(string label, SeriesSelection selection) => database.Data.Series.LabelValues(label, selection, cancellationToken);

    // A read of raw samples has an info if only their rollups remain.
    private Omission Rollups() => new("rollupSelectors", "Selectors whose expired samples remain only as rollups, which are omitted", "use tsdb backup")
    {
        Count = selections.Count(selection =>
        {
            var notes = new ReadingNotes();
            _ = SelectedSeries.Of(database.Data.Series, [selection with { Notes = notes, LatestOnly = true }], cancellationToken).Count();
            return notes.Infos.Count > 0;
        }),
    };
}
