using Tsdb.Tables.Batches;

namespace Tsdb.AspNetCore.Endpoints.Influx3.Tables;

/// <summary>What a query computes in one turn. Valid until the next part is taken.</summary>
/// <param name="Layout">The columns; null while they are unknown, and there are no rows.</param>
/// <param name="Rows">The rows. Each item is valid until the next is taken.</param>
/// <param name="Warnings">The warnings so far.</param>
/// <param name="Hints">The hints so far.</param>
/// <param name="IsLast">True if no part follows.</param>
internal sealed record TablePart(ResultLayout? Layout, IEnumerable<TableRows> Rows, IReadOnlyList<string> Warnings, IReadOnlyList<string> Hints, bool IsLast);

/// <summary>Consecutive rows of a table.</summary>
/// <param name="Count">The number of rows.</param>
/// <param name="Columns">The values. A column of strings may have a single one, which all rows share.</param>
internal readonly record struct TableRows(int Count, ColumnVector[] Columns)
{
    public bool IsShared(int column) => Columns[column].Count < Count;
}
