using Apache.Arrow;
using Apache.Arrow.Types;
using Tsdb.AspNetCore.Endpoints.Influx3;
using Tsdb.Server.Endpoints.Influx3.Tables;

namespace Tsdb.Server.Endpoints.Influx3;

/// <summary>Describes the server and its dialect to a driver.</summary>
/// <param name="wanted">The values of the enumeration <c>SqlInfo</c>; none for all. Unknown ones are omitted.</param>
internal sealed class SqlInfoCommand(List<ulong> wanted) : FlightCommand
{
    private static readonly Dictionary<uint, object> Facts = new()
    {
        [0] = "TsdbServer", // FLIGHT_SQL_SERVER_NAME
        [1] = VersionOf(typeof(SqlInfoCommand)), // FLIGHT_SQL_SERVER_VERSION
        [2] = VersionOf(typeof(Schema)), // FLIGHT_SQL_SERVER_ARROW_VERSION
        [3] = true, // FLIGHT_SQL_SERVER_READ_ONLY
        [4] = true, // FLIGHT_SQL_SERVER_SQL
        [5] = false, // FLIGHT_SQL_SERVER_SUBSTRAIT
        [8] = 0, // FLIGHT_SQL_SERVER_TRANSACTION: none
        [9] = false, // FLIGHT_SQL_SERVER_CANCEL: a client cancels its call instead
        [500] = false, // SQL_DDL_CATALOG
        [501] = false, // SQL_DDL_SCHEMA
        [502] = false, // SQL_DDL_TABLE
        [503] = 3, // SQL_IDENTIFIER_CASE: lower case
        [504] = "\"", // SQL_IDENTIFIER_QUOTE_CHAR
        [506] = true, // SQL_ALL_TABLES_ARE_SELECTABLE
        [507] = 0, // SQL_NULL_ORDERING: highest
        [513] = "\\", // SQL_SEARCH_STRING_ESCAPE
    };

    private static readonly UnionType ValueType = new(
        [
            new Field("string_value", StringType.Default, nullable: true),
            new Field("bool_value", BooleanType.Default, nullable: true),
            new Field("bigint_value", Int64Type.Default, nullable: true),
            new Field("int32_bitmask", Int32Type.Default, nullable: true),
            new Field("string_list", new ListType(StringType.Default), nullable: true),
            new Field("int32_to_int32_list_map", new MapType(Int32Type.Default, new ListType(Int32Type.Default)), nullable: true),
        ],
        [0, 1, 2, 3, 4, 5],
        UnionMode.Dense);

    private static readonly Schema Result = new(
        [new Field("info_name", UInt32Type.Default, nullable: false), new Field("value", ValueType, nullable: false)], metadata: null);

    /// <inheritdoc/>
    public override Task DescribeAsync(HttpContext context, TableQueries queries, Func<Schema, Task> respond) => respond(Result);

    /// <inheritdoc/>
    public override async Task RunAsync(HttpContext context, TableQueries queries)
    {
        uint[] names = [.. Facts.Keys.Where(name => wanted.Count == 0 || wanted.Contains(name))];
        using var messages = new ArrowMessages(context.Response, Result, isFlight: true);
        messages.WriteBatch([new UInt32Array.Builder().AppendRange(names).Build(), UnionOf([.. names.Select(name => Facts[name])])], names.Length);
        await context.Response.BodyWriter.FlushAsync(context.RequestAborted);
    }

    private static string VersionOf(Type type) => type.Assembly.GetName().Version!.ToString(3);

    // The library's builders of lists and maps would add those of all types to the native build.
    private static ArrayData Empty(Field field)
    {
        var firstOffset = new ArrowBuffer(new byte[sizeof(int)]);
        ArrowBuffer[] buffers = field.DataType switch
        {
            StructType => [ArrowBuffer.Empty],
            StringType => [ArrowBuffer.Empty, firstOffset, ArrowBuffer.Empty],
            NestedType => [ArrowBuffer.Empty, firstOffset],
            _ => [ArrowBuffer.Empty, ArrowBuffer.Empty],
        };
        return new ArrayData(field.DataType, 0, 0, 0, buffers, (field.DataType as NestedType)?.Fields.Select(Empty).ToArray());
    }

    private static DenseUnionArray UnionOf(object[] values)
    {
        IArrowArray[] members =
        [
            new StringArray.Builder().AppendRange(values.OfType<string>()).Build(),
            new BooleanArray.Builder().AppendRange(values.OfType<bool>()).Build(),
            ArrowArrayFactory.BuildArray(Empty(ValueType.Fields[2])),
            new Int32Array.Builder().AppendRange(values.OfType<int>()).Build(),
            ArrowArrayFactory.BuildArray(Empty(ValueType.Fields[4])),
            ArrowArrayFactory.BuildArray(Empty(ValueType.Fields[5])),
        ];
        var kinds = new ArrowBuffer.Builder<byte>();
        var offsets = new ArrowBuffer.Builder<int>();
        int[] counts = new int[members.Length];
        foreach (object value in values)
        {
            byte kind = value switch { string => 0, bool => 1, _ => 3 };
            kinds.Append(kind);
            offsets.Append(counts[kind]++);
        }

        return new DenseUnionArray(ValueType, values.Length, members, kinds.Build(), offsets.Build());
    }
}
