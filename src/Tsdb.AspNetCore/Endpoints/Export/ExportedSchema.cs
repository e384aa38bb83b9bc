using System.Buffers;
using System.Text.Json;
using Tsdb.AspNetCore.Json;
using Tsdb.Embedded;
using Tsdb.Embedded.JsonWriting;
using Tsdb.Import.Lines;
using Tsdb.InfluxQL.Statements;
using Tsdb.Model.Labels;
using Tsdb.Model.Reading;
using Tsdb.Model.Schema;

namespace Tsdb.AspNetCore.Endpoints.Export;

/// <summary>The part of the catalog that describes the series of an export, and its <see cref="SchemaLine"/>s. Used by one request.</summary>
internal sealed class ExportedSchema(OpenDatabase database, SeriesSelection[] selections, CancellationToken cancellationToken)
{
    /// <summary>The databases that have both a schema and selected series.</summary>
    public IReadOnlyList<SelectedDatabase> Databases => field ??= List();

    /// <summary>Writes a line at each step, and yields the <see cref="JsonOutput.PendingBytes"/>.</summary>
    public IEnumerable<int> Write(JsonOutput output, ISampleWriter writer)
    {
        var text = new ArrayBufferWriter<byte>();
        var json = new JsonText(text);
        foreach (SelectedDatabase selected in Databases)
        {
            var labels = LabelSet.OfMetric(SchemaLine.MetricName, (SchemaNames.DatabaseLabel, selected.Label));
            foreach (SchemaLine line in LinesOf(selected))
            {
                text.ResetWrittenCount();
                json.Raw("{\"metric\":"u8);
                LabelsWriter.Write(json, labels.Canonical);
                json.Raw(",\"values\":[],\"timestamps\":[],\"schema\":"u8);
                json.Raw(JsonSerializer.SerializeToUtf8Bytes(line, SchemaLineJson.Default.SchemaLine));
                json.Raw("}"u8);
                json.Commit();
                writer.WriteTyped(output, timestampNs: 0, text.WrittenSpan);
                yield return output.PendingBytes;
            }
        }
    }

    private static IEnumerable<SchemaLine> LinesOf(SelectedDatabase selected)
    {
        // The first field that is registered with a metric name owns it.
        FieldEntry[] fields = [.. selected.NumericFields.OrderBy(field => !field.OwnsMetricName).ThenBy(field => field.MetricName, StringComparer.Ordinal)];
        PolicyEntry[] policies = LineExport.InOrder(selected.Schema.Policies.Where(policy => policy.Owner.Length == 0));
        if (selected.NamedPolicies.Any() && policies is [{ IsBase: true }, ..])
        {
            string? defaultPolicy = Array.Find(policies, policy => policy.IsDefault)?.Name;
            yield return new SchemaLine(SchemaLine.CurrentVersion, Array.ConvertAll(policies, policy => policy.Name), defaultPolicy);
        }

        HashSet<string> measurements = [.. selected.Metrics.SelectMany(selected.Schema.MeasurementsWith)];
        foreach (DatabaseTagEntry tag in selected.Schema.DatabaseTags.Values.Where(tag => measurements.Contains(tag.Measurement)))
        {
            yield return new SchemaLine(SchemaLine.CurrentVersion, DatabaseTag: tag);
        }

        foreach (FieldEntry field in fields)
        {
            yield return new SchemaLine(SchemaLine.CurrentVersion, Field: Describe(field));
        }
    }

    // A period of an earlier type is recorded only once its policy has another period, so those come last.
    private static SchemaLine.NumericField Describe(FieldEntry field) => new(
        field.Measurement,
        field.Name,
        field.OwnsMetricName,
        field.EarlierTypes,
        [
            .. from period in field.Periods
               orderby field.EarlierTypes.Contains(period.Type)
               select new SchemaLine.Period(period.Policy, period.Type, period.Range.MinTimeNs, period.Range.MaxTimeNs),
        ]);

    // A listing of label values would include series without samples in the range.
    private SelectedDatabase[] List()
    {
        if (database.Data.Schema.Databases.Count == 0)
        {
            return [];
        }

        var schemas = new SeriesSchemas(database);
        var found = new SortedDictionary<string, SelectedDatabase>(StringComparer.Ordinal);
        SeriesSelection[] listings = [.. selections.Select(selection => selection with { LabelsOnly = true })];
        ISeriesSource[] sources = [database.Data.Series, database.Data.TypedSeries];
        foreach (ISeriesCursor cursor in sources.SelectMany(source => SelectedSeries.Of(source, listings, cancellationToken)))
        {
            var series = LabelSet.FromTrusted(cursor.Labels);
            string label = series[SchemaNames.DatabaseLabel];
            if (!found.TryGetValue(label, out SelectedDatabase? selected))
            {
                found[label] = selected = new SelectedDatabase(label, schemas.Of(series), []);
            }

            selected.Metrics.Add(series.MetricName);
        }

        return [.. found.Values];
    }

    /// <summary>The selected series with one value of the label <c>db</c>.</summary>
    /// <param name="Label">That value; empty for none.</param>
    /// <param name="Schema">The whole schema of their database.</param>
    /// <param name="Metrics">Their metric names.</param>
    internal sealed record SelectedDatabase(string Label, DatabaseSchema Schema, HashSet<string> Metrics)
    {
        /// <summary>The fields whose values are float samples of these metrics.</summary>
        public IEnumerable<FieldEntry> NumericFields =>
            Schema.Entries.OfType<FieldEntry>().Where(entry => Metrics.Contains(entry.MetricName) && entry.Types.Any(type => type != FieldType.Text));

        /// <summary>The policies that a new database does not have by itself.</summary>
        public IEnumerable<PolicyEntry> NamedPolicies => Schema.Policies.Where(policy => policy.Name != PolicyEntry.Autogen.Name);
    }
}
