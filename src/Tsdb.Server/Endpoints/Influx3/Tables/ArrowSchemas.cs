using System.Text.Json.Nodes;
using Apache.Arrow;
using Apache.Arrow.Ipc;
using Apache.Arrow.Types;
using Tsdb.AspNetCore.Endpoints.Influx3.Tables;
using Tsdb.Sql.Types;

namespace Tsdb.Server.Endpoints.Influx3.Tables;

/// <summary>Describes a table with the Arrow types and metadata of InfluxDB 3, by which its clients tell tags from fields.</summary>
internal static class ArrowSchemas
{
    private const string ColumnTypeKey = "iox::column::type";
    private const string GroupKey = "iox::influxql::group_key::metadata";
    private const string WarningsKey = "tsdb::warnings";
    private const string HintsKey = "tsdb::hints";

    public static Schema Of(ResultLayout layout, TableMessages messages)
    {
        var metadata = new Dictionary<string, string>();
        if (layout.GroupTags is not null)
        {
            JsonNode[] tags =
            [
                .. from tag in layout.GroupTags
                   select new JsonObject { ["tag_key"] = tag.Key, ["column_index"] = tag.Column, ["is_projected"] = tag.IsSelected },
            ];
            metadata[GroupKey] = new JsonObject { ["measurement_column_index"] = 0, ["tag_key_columns"] = new JsonArray(tags) }.ToJsonString();
        }

        if (messages.Warnings.Count > 0)
        {
            metadata[WarningsKey] = string.Join('\n', messages.Warnings);
        }

        if (messages.Hints.Count > 0)
        {
            metadata[HintsKey] = string.Join('\n', messages.Hints);
        }

        return new Schema(layout.Columns.Select(FieldOf), metadata);
    }

    /// <summary>Returns a schema as an IPC message.</summary>
    public static byte[] Serialize(Schema schema)
    {
        using var message = new MemoryStream();
        using var ipc = new ArrowStreamWriter(message, schema);
        ipc.WriteStart();
        return message.ToArray();
    }

    public static IArrowType TypeOf(ResultColumn column) => column.Type.Kind switch
    {
        _ when column.IsStruct => new StructType([.. column.Members.Select(FieldOf)]),
        SqlKind.Timestamp => new TimestampType(TimeUnit.Nanosecond, column.Type.ZoneName),
        SqlKind.Date => Date32Type.Default,
        SqlKind.Duration => DurationType.Nanosecond,
        SqlKind.Float64 => DoubleType.Default,
        SqlKind.Int64 => Int64Type.Default,
        SqlKind.UInt64 => UInt64Type.Default,
        SqlKind.Boolean => BooleanType.Default,
        _ => column.IsBinary ? BinaryType.Default : StringType.Default,
    };

    private static Field FieldOf(ResultColumn column)
    {
        string? kind = column switch
        {
            { Role: ColumnRole.Computed } => null,
            { Role: ColumnRole.Time } => "timestamp",
            { Role: ColumnRole.Tag } => "tag",
            { Type.Kind: SqlKind.Float64 } => "field::float",
            { Type.Kind: SqlKind.Int64 } => "field::integer",
            { Type.Kind: SqlKind.UInt64 } => "field::uinteger",
            { Type.Kind: SqlKind.Boolean } => "field::boolean",
            _ => "field::string",
        };
        return new Field(
            column.Name, TypeOf(column), column.IsNullable, kind is null ? null : [KeyValuePair.Create(ColumnTypeKey, $"iox::column_type::{kind}")]);
    }
}
