using System.Runtime.CompilerServices;
using Tsdb.Model.Schema;
using Tsdb.Sql.Types;
using Tsdb.Tables.Batches;

namespace Tsdb.Sql.Rows;

/// <summary>The groups of a batch's rows, by runs of adjacent rows. No run is empty.</summary>
/// <param name="groups">The group of each run.</param>
/// <param name="bounds">The start of each run, and then the end of the last.</param>
internal readonly ref struct GroupRuns(ReadOnlySpan<int> groups, ReadOnlySpan<int> bounds)
{
    public ReadOnlySpan<int> Groups { get; } = groups;

    public ReadOnlySpan<int> Bounds { get; } = bounds;

    public int Count => Groups.Length;

    public Range this[int run]
    {
        [MethodImpl(MethodImplOptions.AggressiveInlining)]
        get => Bounds[run]..Bounds[run + 1];
    }

    /// <summary>Returns the group of each row, in a buffer that it clears first, and then the leading columns of the rows.</summary>
    public RowBatch Prepend(in RowBatch rows, int columnCount, ColumnBuffer buffer)
    {
        buffer.Clear();
        AppendTo(buffer);
        ulong constants = (rows.Constants << 1) | (Count == 1 ? 1UL : 0);
        return new RowBatch(rows.Count, [buffer.Values, .. rows.Columns.AsSpan(0, columnCount)], constants);
    }

    /// <summary>Adds the group of each row to a column.</summary>
    public void AppendTo(ColumnBuffer column)
    {
        Span<long> values = column.Extend(Bounds[Count], FieldType.Signed64);
        for (int run = 0; run < Count; run++)
        {
            values[this[run]].Fill(Groups[run]);
        }
    }
}
