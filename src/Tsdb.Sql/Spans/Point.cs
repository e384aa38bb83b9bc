using System.Runtime.CompilerServices;
using Tsdb.Sql.Expressions;
using Tsdb.Sql.Rows;
using Tsdb.Sql.Types;
using Tsdb.Tables.Batches;
using Tsdb.Tables.Storage;

namespace Tsdb.Sql.Spans;

internal enum PointKind : byte
{
    /// <summary>No point: a row that is skipped, or an empty place.</summary>
    None,
    Value,

    /// <summary>Ends a span, and begins none.</summary>
    Gap,

    /// <summary>The row has only some of the fields that decide the value. No result can be right.</summary>
    Undecided,
}

/// <summary>A row as one measure sees it.</summary>
internal readonly record struct Point(long TimeNs, long Bits, PointKind Kind)
{
    public bool Exists => Kind != PointKind.None;

    public double Float => BitConverter.Int64BitsToDouble(Bits);
}

/// <summary>The points of a batch, valid as long as it is.</summary>
internal readonly record struct Points(ColumnVector Times, ColumnVector Values, ColumnVector KindsOfNulls)
{
    public int Count => Times.Count;

    public Point this[int row]
    {
        [MethodImpl(MethodImplOptions.AggressiveInlining)]
        get => new(Times.Bits[row], Values.Bits[row], Values.IsNull(row) ? (PointKind)KindsOfNulls.Bits[row] : PointKind.Value);
    }
}

/// <summary>Evaluates a measure for batches of rows. Not thread-safe.</summary>
internal sealed class PointReader(
    ColumnRef time, Expr value, Expr kindOfNull, IReadOnlyList<ColumnRef> input, BatchMemory memory, StatementContext context)
{
    private readonly Projector _columns = new([time, value, kindOfNull], input, memory, context);

    public Points Read(RowBatch rows)
    {
        ColumnVector[] columns = _columns.Apply(rows).Columns;
        return new Points(columns[0], columns[1], columns[2]);
    }
}
