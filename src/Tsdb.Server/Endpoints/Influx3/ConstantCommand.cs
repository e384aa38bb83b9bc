using Apache.Arrow;
using Apache.Arrow.Types;
using Tsdb.AspNetCore.Endpoints.Influx3;
using Tsdb.Server.Endpoints.Influx3.Tables;

namespace Tsdb.Server.Endpoints.Influx3;

/// <summary>Lists keys, of which no table has any, or the types of SQL. The columns are those that FlightSql.proto prescribes.</summary>
/// <param name="schema">The columns.</param>
/// <param name="rows">The values of each row by column; absent ones are null.</param>
internal sealed class ConstantCommand(Schema schema, Dictionary<string, object?>[] rows) : FlightCommand
{
    private const int Nullable = 1;
    private const int Comparable = 2; // by every operator but LIKE
    private const int Searchable = 3;
    private const int DateTimeType = 9;

    public static ConstantCommand PrimaryKeys() => Without(
        [Text("catalog_name"), Text("db_schema_name"), Required(Text("table_name")), Required(Text("column_name")), Text("key_name"), KeySequence()]);

    /// <summary>The result of the commands for imported keys, exported keys and cross references.</summary>
    public static ConstantCommand ForeignKeys()
    {
        return Without([.. Side("pk"), .. Side("fk"), KeySequence(), Text("fk_key_name"), Text("pk_key_name"), Rule("update_rule"), Rule("delete_rule")]);

        static Field[] Side(string side) =>
            [Text($"{side}_catalog_name"), Text($"{side}_db_schema_name"), Required(Text($"{side}_table_name")), Required(Text($"{side}_column_name"))];

        static Field Rule(string name) => new(name, UInt8Type.Default, nullable: false);
    }

    /// <summary>Reads <c>{ data_type = 1 }</c>, which selects one of ODBC's codes.</summary>
    public static ConstantCommand Types(FlightMessage message)
    {
        Field[] columns =
        [
            Required(Text("type_name")), Required(Integer("data_type")), Integer("column_size"), Text("literal_prefix"), Text("literal_suffix"),
            new("create_params", new ListType(Required(Text("item"))), nullable: true), Required(Integer("nullable")), Required(Flag("case_sensitive")),
            Required(Integer("searchable")), Flag("unsigned_attribute"), Required(Flag("fixed_prec_scale")), Flag("auto_increment"), Text("local_type_name"),
            Integer("minimum_scale"), Integer("maximum_scale"), Required(Integer("sql_data_type")), Integer("datetime_subcode"), Integer("num_prec_radix"),
            Integer("interval_precision"),
        ];
        Dictionary<string, object?>[] types = // sorted by code and name
        [
            Type("BOOLEAN", code: -7, size: 1),
            Number("BIGINT", code: -5, digits: 19, isUnsigned: false),
            Number("BIGINT UNSIGNED", code: -5, digits: 20, isUnsigned: true),
            Number("DOUBLE", code: 8, digits: 15, isUnsigned: false),
            new(Type("VARCHAR", code: 12, size: int.MaxValue, prefix: "'")) { ["case_sensitive"] = true, ["searchable"] = Searchable },
            new(Type("DATE", code: 91, size: 10, prefix: "DATE '")) { ["sql_data_type"] = DateTimeType, ["datetime_subcode"] = 1 },
            new(Type("TIMESTAMP", code: 93, size: 29, prefix: "TIMESTAMP '")) { ["sql_data_type"] = DateTimeType, ["datetime_subcode"] = 3 },
        ];
        int? wanted = message.Integers(1) is [.., var code] ? unchecked((int)code) : null;
        return new ConstantCommand(
            new Schema(columns, metadata: null), System.Array.FindAll(types, type => wanted is null || wanted.Equals(type["data_type"])));
    }

    /// <inheritdoc/>
    public override Task DescribeAsync(HttpContext context, TableQueries queries, Func<Schema, Task> respond) => respond(schema);

    /// <inheritdoc/>
    public override async Task RunAsync(HttpContext context, TableQueries queries)
    {
        using var messages = new ArrowMessages(context.Response, schema, isFlight: true);
        messages.WriteBatch([.. schema.FieldsList.Select(ArrayOf)], rows.Length);
        await context.Response.BodyWriter.FlushAsync(context.RequestAborted);
    }

    private static ConstantCommand Without(Field[] columns) => new(new Schema(columns, metadata: null), []);

    private static Field Text(string name) => new(name, StringType.Default, nullable: true);

    private static Field Integer(string name) => new(name, Int32Type.Default, nullable: true);

    private static Field Flag(string name) => new(name, BooleanType.Default, nullable: true);

    private static Field Required(Field field) => new(field.Name, field.DataType, nullable: false);

    private static Field KeySequence() => Required(Integer("key_sequence"));

    private static Dictionary<string, object?> Type(string name, int code, int size, string? prefix = null) => new()
    {
        ["type_name"] = name,
        ["data_type"] = code,
        ["column_size"] = size,
        ["literal_prefix"] = prefix,
        ["literal_suffix"] = prefix is null ? null : "'",
        ["nullable"] = Nullable,
        ["case_sensitive"] = false,
        ["searchable"] = Comparable,
        ["fixed_prec_scale"] = false,
        ["sql_data_type"] = code,
    };

    private static Dictionary<string, object?> Number(string name, int code, int digits, bool isUnsigned) =>
        new(Type(name, code, digits)) { ["unsigned_attribute"] = isUnsigned, ["auto_increment"] = false, ["num_prec_radix"] = 10 };

    private IArrowArray ArrayOf(Field field)
    {
        IEnumerable<object?> values = rows.Select(row => row.GetValueOrDefault(field.Name));
        return field.DataType switch
        {
            StringType => values.Aggregate(new StringArray.Builder(), (all, value) => value is string text ? all.Append(text) : all.AppendNull()).Build(),
            Int32Type => values.Aggregate(new Int32Array.Builder(), (all, value) => all.Append((int?)value)).Build(),
            BooleanType => values.Aggregate(new BooleanArray.Builder(), (all, value) => all.NullableAppend((bool?)value)).Build(),
            UInt8Type => new UInt8Array.Builder().Build(), // only keys have such columns
            _ => NullLists(field),
        };
    }

    // The library's builder of lists would add those of all types to the native build.
    private ListArray NullLists(Field field) => new(
        field.DataType, rows.Length, new ArrowBuffer(new byte[sizeof(int) * (rows.Length + 1)]), new StringArray.Builder().Build(),
        new ArrowBuffer(new byte[rows.Length + 1]), nullCount: rows.Length);
}
