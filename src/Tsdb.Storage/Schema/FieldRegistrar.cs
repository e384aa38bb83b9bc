using Microsoft.Extensions.Logging;
using Tsdb.Model.Schema;
using Tsdb.Storage.Telemetry;

namespace Tsdb.Storage.Schema;

/// <summary>Adds what writers have seen to a catalog, within its size limit. Thread-safe.</summary>
/// <param name="maxFields">The maximum number of fields of a tenant, and of its tags.</param>
/// <param name="time">The clock.</param>
/// <param name="log">Receives a warning when the limit is reached.</param>
internal sealed class FieldRegistrar(int maxFields, TimeProvider time, ILogger log)
{
    private readonly LogThrottle _warnings = new(time);

    /// <summary>Returns the state with a registration, which never replaces anything that is known.</summary>
    /// <param name="state">The present state.</param>
    /// <param name="wanted">A tag of either kind, a policy, or a field with the types to add, which gets its metric name if it claims a free one.</param>
    public SchemaState Register(SchemaState state, SchemaEdit wanted)
    {
        DatabaseSchema schema = state.Of(wanted.Tenant).Read(wanted.Change.Database);
        bool hasRoom = state.Of(wanted.Tenant).FieldCount < maxFields;
        switch (wanted.Change.Entry)
        {
            case FieldEntry field when hasRoom || schema.FieldsOf(field.Measurement).ContainsKey(field.Name):
                return field.Types.Aggregate(state, (before, type) => AddType(before, wanted, field, type));
            case FieldEntry field when _warnings.IsDue():
                StorageLog.SchemaFull(log, maxFields, field.Name, field.Measurement);
                return state;
            case DatabaseTagEntry tag when !schema.DatabaseTags.ContainsKey(tag.Measurement) && (hasRoom || schema.Measurements.ContainsKey(tag.Measurement)):
            case TagEntry marker when marker == TagEntry.AllRecorded && (hasRoom || !schema.Measurements.IsEmpty):
            case TagEntry column when schema.Measurements.ContainsKey(column.Measurement) && state.Of(wanted.Tenant).TagCount < maxFields:
            case PolicyEntry policy when schema.Admits(policy) && (hasRoom || policy != PolicyEntry.Autogen):
                return state.With(wanted);
            default:
                return state;
        }
    }

    private static SchemaState AddType(SchemaState state, SchemaEdit wanted, FieldEntry field, FieldType type)
    {
        DatabaseSchema schema = state.Of(wanted.Tenant).Read(wanted.Change.Database);
        FieldEntry entry = schema.Describe(field.Measurement, field.Name, type, field.Periods);
        bool mayOwn = field.OwnsMetricName || schema.FieldsOf(field.Measurement).GetValueOrDefault(field.Name) is { OwnsMetricName: true };
        return state.With(wanted with { Change = wanted.Change with { Entry = mayOwn ? entry : entry with { OwnsMetricName = false } } });
    }
}
