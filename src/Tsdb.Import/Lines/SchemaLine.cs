using System.Text.Json.Serialization;
using Tsdb.Model.Schema;

namespace Tsdb.Import.Lines;

/// <summary>
/// The member <c>schema</c> of a JSON line without samples: a part of a database's catalog, by which the exported metrics are tables.
/// Specification: docs/formats/exports.md#schema-lines.
/// </summary>
/// <param name="Version">The format version.</param>
/// <param name="Policies">The retention policies, the base policy first.</param>
/// <param name="DefaultPolicy">The default one among them.</param>
/// <param name="DatabaseTag">The label of a table's tag <c>db</c>.</param>
/// <param name="Field">A field.</param>
internal sealed record SchemaLine(
    int Version, string[]? Policies = null, string? DefaultPolicy = null, DatabaseTagEntry? DatabaseTag = null, SchemaLine.NumericField? Field = null)
{
    /// <summary>The version that is written.</summary>
    public const int CurrentVersion = 1;

    /// <summary>The metric name of such a line, for readers that require one.</summary>
    public const string MetricName = "tsdb_schema";

    /// <summary>A field whose values are float samples.</summary>
    /// <param name="Measurement">The table.</param>
    /// <param name="Name">The field key.</param>
    /// <param name="OwnsMetricName">False if its series have the label <c>__field__</c>.</param>
    /// <param name="Types">The types of its samples outside of the periods.</param>
    /// <param name="Periods">Where it has had other types.</param>
    internal sealed record NumericField(string Measurement, string Name, bool OwnsMetricName, FieldType[] Types, Period[] Periods);

    /// <summary>An inclusive range of time in which a field was written to a policy with a type.</summary>
    internal sealed record Period(string Policy, FieldType Type, long MinTimeNs, long MaxTimeNs);
}

[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase, DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull, UseStringEnumConverter = true,
    RespectNullableAnnotations = true, RespectRequiredConstructorParameters = true)]
[JsonSerializable(typeof(SchemaLine))]
internal sealed partial class SchemaLineJson : JsonSerializerContext;
