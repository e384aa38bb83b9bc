using Tsdb.Model.Schema;
using Tsdb.Storage.State;

namespace Tsdb.Storage.Schema;

/// <summary>
/// Encodes edits (<see cref="SchemaCodec"/>) as state records, and as the on-disk SCHEMA file. Specification: docs/formats/state-records.md#schema.
/// </summary>
/// <remarks>The value of a record is the edit that sets an entry, and its key is the edit that removes it.</remarks>
internal static class SchemaFile
{
    /// <summary>The file name in the data directory.</summary>
    public const string Name = "SCHEMA";

    public static StateFormat Format { get; } = new(
        Name, 0x4D484353_42445354, StateKind.Schema, payload => payload is [0] ? [] : SchemaCodec.Decode(payload)?.ConvertAll(RecordOf)); // "TSDBSCHM"

    public static StateRecord RecordOf(SchemaEdit edit)
    {
        SchemaEntry names = edit.Change.Entry switch
        {
            FieldEntry field => new FieldEntry(field.Measurement, field.Name, [], OwnsMetricName: false),
            DatabaseTagEntry tag => tag with { Label = "" },
            TagEntry tag => tag,
            MappingEntry mapping => mapping with { Json = "" },
            DuplicatesEntry rule => rule with { Rule = null },
            PolicyEntry policy => new PolicyEntry(policy.Key, 0, 0, 0, IsDefault: false, IsBase: false, 0),
            DashboardEntry dashboard => dashboard with { Json = "" },
            var query => (ContinuousQueryEntry)query with { Text = "", CompletedNs = 0 },
        };
        byte[] key = Encode(edit with { Change = new SchemaChange(edit.Change.Database, names, IsRemoval: true) });
        return new StateRecord(StateKind.Schema, edit.Tenant, key, edit.Change.IsRemoval ? null : Encode(edit));

        static byte[] Encode(SchemaEdit one) => SchemaCodec.Encode([one], int.MaxValue).Single();
    }

    public static SchemaEdit Read(StateRecord record) => SchemaCodec.Decode(record.Value ?? record.Key)![0];
}
