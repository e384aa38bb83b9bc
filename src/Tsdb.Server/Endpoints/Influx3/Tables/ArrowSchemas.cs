using System.Text.Json.Nodes;
using Apache.Arrow;
using Apache.Arrow.Types;
using Tsdb.Model.Schema;

namespace Tsdb.Server.Endpoints.Influx3.Tables;

/// <summary>Describes a table with the Arrow types and metadata of InfluxDB 3, by which its clients tell tags from fields.</summary>
internal static class ArrowSchemas
{
    private const string ColumnTypeKey = "iox::column::type";
    private const string GroupKey = "iox::influxql::group_key::metadata";
    private const string WarningsKey = "tsdb::warnings";

    public static Schema Of(TableLayout layout, IReadOnlyCollection<string> warnings)
    {
        var metadata = new Dictionary<string, string>();
        if (layout.Columns[0].Role == ColumnRole.Measurement)
        {
            JsonNode[] tags =
            [
                .. from tag in layout.GroupTags
                   select new JsonObject { ["tag_key"] = tag.Key, ["column_index"] = tag.Column, ["is_projected"] = tag.IsSelected },
            ];
            metadata[GroupKey] = new JsonObject { ["measurement_column_index"] = 0, ["tag_key_columns"] = new JsonArray(tags) }.ToJsonString();
        }

        if (warnings.Count > 0)
        {
            metadata[WarningsKey] = string.Join('\n', warnings);
        }

        return new Schema(layout.Columns.Select(column => FieldOf(column, layout)), metadata);
    }

    public static IArrowType TypeOf(TableColumn column, TableLayout layout) => column switch
    {
        { Role: ColumnRole.Time } => new TimestampType(TimeUnit.Nanosecond, layout.Result.Zone?.Id),
        { Type: FieldType.Float64 } => DoubleType.Default,
        { Type: FieldType.Signed64 } => Int64Type.Default,
        { Type: FieldType.Unsigned64 } => UInt64Type.Default,
        { Type: FieldType.Bool } => BooleanType.Default,
        _ => StringType.Default,
    };

    private static Field FieldOf(TableColumn column, TableLayout layout)
    {
        string? kind = column switch
        {
            { Role: ColumnRole.Measurement or ColumnRole.Database } => null,
            { Role: ColumnRole.Time } => "timestamp",
            { Role: ColumnRole.Tag or ColumnRole.GroupTag } => "tag",
            { Type: FieldType.Float64 } => "field::float",
            { Type: FieldType.Signed64 } => "field::integer",
            { Type: FieldType.Unsigned64 } => "field::uinteger",
            { Type: FieldType.Bool } => "field::boolean",
            _ => "field::string",
        };
        return new Field(
            column.Name,
            TypeOf(column, layout),
            nullable: column.Role != ColumnRole.Time,
            kind is null ? null : [KeyValuePair.Create(ColumnTypeKey, $"iox::column_type::{kind}")]);
    }
}
