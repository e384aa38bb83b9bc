using System.Runtime.CompilerServices;
using Tsdb.Model.Schema;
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
