using System.Globalization;
using System.Text;
using System.Text.Json;
using Tsdb.Import.Lines;
using Tsdb.Ingest.Importing;
using Tsdb.Ingest.Writing;
using Tsdb.Model.Labels;
using Tsdb.Model.Schema;

namespace Tsdb.Import.JsonLines;

/// <summary>
/// A JSON line with a value that no float can hold: <c>{"metric":{…},"values":[],"timestamps":[],"typed":{"time":1,"string":"a"}}</c>.
/// Readers that do not know the member see a series without samples. Specification: docs/formats/exports.md#typed-lines.
/// </summary>
internal static class TypedLine
{
    /// <summary>The column of CSV and Parquet whose cells are such lines.</summary>
    public const string Column = "__typed__";

    private const int Version = 1; // which is not written: a later one adds the member "version"

    /// <summary>Returns true if the values of a typed series can be imported, which takes line protocol.</summary>
    public static bool CanHold(LabelSet series) => LineSyntax.IsKey(series[SchemaNames.FieldLabel]) && LineSyntax.IsMeasurement(MeasurementOf(series))
        && SchemaNames.MetricName(MeasurementOf(series), series[SchemaNames.FieldLabel]) == series.MetricName
        && TagsOf(series).All(tag => LineSyntax.IsKey(tag.Name) && LineSyntax.IsTagValue(tag.Value));

    /// <summary>Adds the value of a line to the request's points, or its <see cref="SchemaLine"/> to the catalog.</summary>
    /// <returns>Why it is rejected; null if it is not.</returns>
    public static string? Import(ReadOnlySpan<byte> line, long number, ImportRequest request, ImportedSeries series)
    {
        bool isSchema = false;
        try
        {
            var root = JsonElement.Parse(line);
            isSchema = root.TryGetProperty("schema", out JsonElement schema);
            SeriesFault fault = ReadLabels(root.GetProperty("metric"), series, out ReadOnlySpan<byte> canonical);
            if (fault != SeriesFault.None)
            {
                return series.Reason(fault);
            }

            var labels = LabelSet.FromTrusted(canonical);
            if (!isSchema)
            {
                return AddValue(labels, root.GetProperty("typed"), number, request);
            }

            return request.Schema is { } imported ? imported.Add(labels, schema) : "this import stores only samples, and no schema";
        }
        catch (Exception invalid) when (invalid is JsonException or KeyNotFoundException or InvalidOperationException or FormatException)
        {
            return isSchema
                ? "\"schema\" must be as an export has written it"
                : "\"typed\" must have time, in nanoseconds, and one of string, integer and unsigned";
        }
    }

    private static string? AddValue(LabelSet labels, JsonElement typed, long number, ImportRequest request)
    {
        if (typed.TryGetProperty("version", out JsonElement version) && version.GetInt32() != Version)
        {
            return $"the typed value has format version {version}, but this release reads version {Version}";
        }

        if (request.Points is null || !CanHold(labels))
        {
            return request.Points is null ? "this writer stores only numbers" : "the labels of a typed value must name a field of line protocol";
        }

        ResolvedDatabase database = request.Databases?.OfSeries(labels[SchemaNames.DatabaseLabel]) ?? ResolvedDatabase.OfLabel(null);
        string? databaseTag = request.Schema?.FindDatabaseTag(database, MeasurementOf(labels));
        string point = PointOf(labels, typed, isDatabaseLabel: database.Label.Length > 0 || database.IsUnifiedDefault, databaseTag);
        request.Points.Add(Encoding.UTF8.GetBytes(point), number, database with { PolicyLabel = labels[SchemaNames.PolicyLabel] });
        return null;
    }

    private static SeriesFault ReadLabels(JsonElement metric, ImportedSeries series, out ReadOnlySpan<byte> canonical)
    {
        canonical = [];
        series.BeginLabels();
        foreach (JsonProperty label in metric.EnumerateObject())
        {
            if (series.AddLabel(Encoding.UTF8.GetBytes(label.Name), Encoding.UTF8.GetBytes(TextOf(label.Value))) is not SeriesFault.None and var fault)
            {
                return fault;
            }
        }

        return series.EndLabels(out canonical);
    }

    private static string PointOf(LabelSet labels, JsonElement typed, bool isDatabaseLabel, string? databaseTag)
    {
        string value = typed.EnumerateObject().Single(member => member.Name is not ("time" or "version")) switch
        {
            { Name: "string" } text => LineSyntax.Quote(TextOf(text.Value)),
            { Name: "integer" } signed => string.Create(CultureInfo.InvariantCulture, $"{signed.Value.GetInt64()}i"),
            { Name: "unsigned" } unsigned => $"{unsigned.Value.GetUInt64()}u",
            _ => throw new FormatException(),
        };
        string key = LineSyntax.EscapeMeasurement(MeasurementOf(labels)) + string.Concat(
            from tag in TagsOf(labels)
            where !isDatabaseLabel || tag.Name != SchemaNames.DatabaseLabel
            let name = isDatabaseLabel && tag.Name == databaseTag ? SchemaNames.DatabaseLabel : tag.Name
            select $",{LineSyntax.EscapeName(name)}={LineSyntax.EscapeName(tag.Value)}");
        return string.Create(
            CultureInfo.InvariantCulture, $"{key} {LineSyntax.EscapeName(labels[SchemaNames.FieldLabel])}={value} {typed.GetProperty("time").GetInt64()}");
    }

    private static string TextOf(JsonElement text) => text.GetString() ?? throw new FormatException();

    private static string MeasurementOf(LabelSet series) => SchemaNames.MeasurementOf(series.MetricName, series[SchemaNames.FieldLabel]);

    private static IEnumerable<Label> TagsOf(LabelSet series) =>
        series.Where(label => label.Name is not (LabelNames.MetricName or SchemaNames.FieldLabel or SchemaNames.PolicyLabel));
}
