using Tsdb.AspNetCore.Endpoints.Influx3.Tables;
using Tsdb.Model.Schema;
using Tsdb.Sql;
using Tsdb.Sql.Types;
using Tsdb.Tables.Batches;

namespace Tsdb.AspNetCore.Endpoints.Influx3;

/// <summary>Reads the results of SQL as tables, for a request that was admitted. Its methods block.</summary>
internal sealed class SqlTables(SqlEngine engine, SqlRequest request, CancellationToken stop)
{
    // Each part waits for a slot and changes threads twice, which costs more than to copy its batches.
    private const int PartBytes = 512 << 10;

    // A writer holds a whole row several times: escaped, or in UTF-16 between rules of its width.
    private const int RowCopies = 16;

    /// <summary>Returns the columns of a query.</summary>
    public ResultLayout Describe(string text) => LayoutOf(engine.Describe(text, request with { Progress = null }, stop));

    /// <summary>Runs a query.</summary>
    public IEnumerable<TablePart> Read(string text)
    {
        using SqlCursor cursor = engine.Open(text, request, stop);
        using var memory = new BatchMemory(cursor.Budget);
        ResultLayout layout = LayoutOf(cursor.Columns);
        ColumnBuffer[] held = [];
        long partBytes = Math.Min(PartBytes, cursor.Budget.MaxBytes / 16);
        long coveredRowBytes = partBytes;
        while (cursor.MoveNext())
        {
            ColumnVector[] columns = cursor.Current.Columns;
            if (SizeOf(held, columns) > partBytes)
            {
                // Many columns can share one long string, so a row can be much larger than what the query was charged.
                long rowBytes = Math.Max(coveredRowBytes, columns.Sum(LongestTextOf));
                memory.Take(RowCopies * (rowBytes - coveredRowBytes));
                coveredRowBytes = rowBytes;
                cursor.FindOmissions(); // most formats have no place for hints once the response has started
                TableRows[] rows = [.. RowsOf(held), new TableRows(cursor.Current.Count, columns)];
                yield return new TablePart(layout, rows, cursor.Warnings, cursor.Hints, IsLast: false);
                Array.ForEach(held, buffer => buffer.Clear());
                continue;
            }

            held = held.Length > 0 ? held : Array.ConvertAll(columns, _ => new ColumnBuffer(memory));
            for (int i = 0; i < held.Length; i++)
            {
                held[i].Append(columns[i]);
            }
        }

        yield return new TablePart(layout, RowsOf(held), cursor.Warnings, cursor.Hints, IsLast: true);
    }

    private static TableRows[] RowsOf(ColumnBuffer[] held) =>
        held is [{ Count: > 0 }, ..] ? [new TableRows(held[0].Count, Array.ConvertAll(held, buffer => buffer.Values))] : [];

    private static long SizeOf(ColumnBuffer[] held, ColumnVector[] more) => held.Sum(buffer => buffer.Values.SizeBytes) + more.Sum(column => column.SizeBytes);

    private static long LongestTextOf(ColumnVector column)
    {
        int longest = 0;
        for (int row = 0; column.MayHave(FieldType.Text) && row < column.Count; row++)
        {
            longest = Math.Max(longest, column.IsNull(row) ? 0 : column.TextAt(row).Length);
        }

        return longest;
    }

    private static ResultLayout LayoutOf(IReadOnlyList<SqlColumn> columns)
    {
        List<ResultColumn> layout = [];
        int index = 0;
        foreach (SqlColumn column in columns)
        {
            ResultColumn plain = column.IsSelector ? SelectorOf(column, index) : new ResultColumn(column.Name, column.Type, column.Role, index);
            layout.Add(plain with { PlainName = column.PlainName, Scale = column.Scale });
            index += column.IsSelector ? 2 : 1;
        }

        return new ResultLayout(layout);
    }

    private static ResultColumn SelectorOf(SqlColumn column, int index) => new(column.Name, SqlType.Null, ColumnRole.Computed, index)
    {
        Members = [new("value", column.Type, ColumnRole.Computed, index), new("time", SqlType.Timestamp, ColumnRole.Computed, index + 1)],
    };
}
