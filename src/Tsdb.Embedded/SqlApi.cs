using System.Data.Common;
using System.Diagnostics.CodeAnalysis;
using System.Runtime.CompilerServices;
using Tsdb.Model.Ado;
using Tsdb.Model.Errors;
using Tsdb.Model.Operations;
using Tsdb.Model.Records;
using Tsdb.Query;
using Tsdb.Query.Errors;
using Tsdb.Query.Syntax;
using Tsdb.Sql;
using Tsdb.Sql.Time;
using Tsdb.Sql.Types;
using Tsdb.Tables.Batches;
using Tsdb.Tables.Values;

namespace Tsdb.Embedded;

/// <summary>Implements the SQL of <see cref="ITsdb"/>, with the cells and errors that a client gets. Batches are computed on pool threads.</summary>
internal static class SqlApi
{
    public static Task<TsdbTableResult> QueryAsync(
        TimeSeriesDatabase database, string query, IReadOnlyDictionary<string, object>? values, string? name, CancellationToken cancellationToken)
    {
        SqlRequest request = RequestOf(query, values, name);
        return TranslateErrorsAsync(CollectAsync());

        async Task<TsdbTableResult> CollectAsync()
        {
            using MemoryAccount memory = CommonApi.OpenCopyAccount(database);
            return await SqlTable.CollectAsync(StreamAsync(database, query, request, cancellationToken), memory, database.State.Notices).ConfigureAwait(false);
        }
    }

    public static IAsyncEnumerable<T> QueryAsync<[DynamicallyAccessedMembers(ApiArguments.RecordMembers)] T>(
        TimeSeriesDatabase database, string query, IReadOnlyDictionary<string, object>? values, string? name, Action<string>? onWarning,
        CancellationToken cancellationToken) =>
        RecordReader<T>.ReadSqlAsync(PartsOf(database, query, values, name), onWarning, database.State.Notices, cancellationToken);

    public static DbConnection CreateConnection(TimeSeriesDatabase database, string? name, Action<string>? onWarning)
    {
        var source = new AdoSource((query, values, other) => PartsOf(database, query, values, other), database.State.Notices, database.Options.TimeProvider);
        return new AdoConnection(source, ApiArguments.Database(name), onWarning);
    }

    // The query is canceled through its enumerator.
    private static IAsyncEnumerable<RecordPart> PartsOf(TimeSeriesDatabase database, string query, IReadOnlyDictionary<string, object>? values, string? name) =>
        StreamAsync(database, query, RequestOf(query, values, name) with { IsStreamed = true }, CancellationToken.None);

    private static SqlRequest RequestOf(string query, IReadOnlyDictionary<string, object>? values, string? name) =>
        new() { Database = ApiArguments.Database(name), Values = ParameterValues.BindSql(query, values).GetValueOrDefault };

    // The rows of a part are valid until the next is taken. The last part has none, so that an empty result has its columns and warnings too.
    public static async IAsyncEnumerable<RecordPart> StreamAsync(
        TimeSeriesDatabase database, string query, SqlRequest request, [EnumeratorCancellation] CancellationToken stop)
    {
        await database.Open.TryLearnTagsAsync(stop).ConfigureAwait(false);
        using SqlCursor cursor = await TranslateErrorsAsync(Task.Run(() => database.Open.Sql.Open(query, request, stop), stop)).ConfigureAwait(false);
        var header = new RecordTable([], [.. cursor.Columns.Select(column => column.Name)], []) { Types = [.. cursor.Columns.Select(TypeOf)] };
        while (await TranslateErrorsAsync(Task.Run(cursor.MoveNext, stop)).ConfigureAwait(false))
        {
            IEnumerable<object?[]> rows = Enumerable.Range(0, cursor.Current.Count).Select(row => RowOf(cursor.Columns, cursor.Current.Columns, row));
            yield return new RecordPart([header with { Rows = rows }], cursor.Warnings) { Hints = cursor.Hints };
        }

        yield return new RecordPart([header], cursor.Warnings) { Hints = cursor.Hints };
    }

    private static async Task<T> TranslateErrorsAsync<T>(Task<T> work)
    {
        try
        {
            return await work.ConfigureAwait(false);
        }
        catch (TsdbException error) when (error is QuerySyntaxException or StatementException or QueryExecutionException or LimitExceededException
            or QueryTimeoutException or { ErrorCode: TsdbErrorCode.CorruptData })
        {
            throw new TsdbSqlException(error.Message, error) { ErrorCode = error.ErrorCode };
        }
    }

    private static ResultColumnType TypeOf(SqlColumn column) => new(ResultTypeNames.Of(column.Type, column.IsSelector))
    {
        PlainName = column.PlainName,
        Scale = column.Scale,
        HasZone = column.Type.NamedZone is not null,
    };

    private static object?[] RowOf(IReadOnlyList<SqlColumn> columns, ColumnVector[] vectors, int row)
    {
        object?[] cells = new object?[columns.Count];
        for (int i = 0, next = 0; i < cells.Length; i++)
        {
            object? value = CellOf(vectors[next++], columns[i].Type, row);
            cells[i] = columns[i].IsSelector
                ? new Dictionary<string, object?> { ["value"] = value, ["time"] = CellOf(vectors[next++], SqlType.Timestamp, row) }
                : value;
        }

        return cells;
    }

    private static object? CellOf(in ColumnVector vector, SqlType type, int row) => vector.IsNull(row) ? null : type.Kind switch
    {
        SqlKind.Timestamp when type.NamedZone is null => TimeCell.Timestamp(vector.Bits[row]),
        SqlKind.Timestamp => TimeCell.Timestamp(vector.Bits[row], (int)(WallClock.OffsetNs(vector.Bits[row], type.Zone) / WallClock.SecondNs)),
        SqlKind.Date => TimeCell.Date(vector.Bits[row]),
        SqlKind.Duration => TimeCell.Duration(vector.Bits[row]),
        _ => vector[row].ToObject(),
    };
}
