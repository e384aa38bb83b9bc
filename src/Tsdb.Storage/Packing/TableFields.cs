using Tsdb.Model.Placement;
using Tsdb.Model.Reading;
using Tsdb.Model.Schema;
using Tsdb.Storage.Schema;

namespace Tsdb.Storage.Packing;

/// <summary>The fields that a measurement may have in any database of a tenant. The database and the retention policy are tags of its pack.</summary>
internal sealed record TableFields(TenantId Tenant, RowField[] Fields)
{
    /// <summary>Returns the tables of all catalogs. A field whose metric name fits several measurements belongs to the first.</summary>
    public static IEnumerable<TableFields> Of(SchemaState catalogs)
    {
        foreach ((TenantId tenant, SchemaTable catalog) in catalogs.Tables.OrderBy(entry => entry.Key.Value))
        {
            HashSet<RowField> taken = [];
            foreach (string measurement in catalog.Databases.Values.SelectMany(schema => schema.Measurements.Keys).Distinct().Order(StringComparer.Ordinal))
            {
                yield return new TableFields(tenant, [.. FieldsOf(catalog, measurement).Where(taken.Add)]);
            }
        }
    }

    /// <summary>Returns the table that has some fields; null if there is none.</summary>
    public static TableFields? Find(SchemaTable catalog, TenantId tenant, RowField[] fields) =>
        catalog.Databases.Values.SelectMany(schema => schema.MeasurementsWith(fields[0].MetricName))
            .Select(measurement => new TableFields(tenant, [.. FieldsOf(catalog, measurement)]))
            .FirstOrDefault(table => !fields.Except(table.Fields).Any());

    private static IEnumerable<RowField> FieldsOf(SchemaTable catalog, string measurement) => catalog.Databases.Values
        .SelectMany(schema => schema.FieldsOf(measurement).Values)
        .OrderBy(entry => entry.Name, StringComparer.Ordinal)
        .SelectMany(FieldsOf)
        .Distinct();

    private static RowField[] FieldsOf(FieldEntry entry) =>
        [new(entry.MetricName, entry.OwnsMetricName ? "" : entry.Name, IsTyped: false), new(entry.MetricName, entry.Name, IsTyped: true)];
}
