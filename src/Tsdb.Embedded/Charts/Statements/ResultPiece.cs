using Tsdb.Model.Labels;
using Tsdb.Sql.Time;
using Tsdb.Sql.Types;
using Tsdb.Tables.Batches;

namespace Tsdb.Embedded.Charts.Statements;

/// <summary>A column of the result of a statement.</summary>
/// <param name="Name">Its name.</param>
/// <param name="Index">Its vector in a piece. The struct of a selector also has the next.</param>
/// <param name="Type">Null in InfluxQL, except for the time: each value has its own.</param>
internal sealed record ResultColumn(string Name, int Index, SqlType? Type = null)
{
    public bool IsSelector { get; init; }

    public bool IsNumeric { get; init; }

    /// <summary>True for a sum or a count.</summary>
    public bool AddsUp { get; init; }

    /// <summary>For a mean that stands for its samples, the first vector of their count, sum, least, greatest, first and its time, last and its time.</summary>
    public int? SampleFigures { get; init; }

    public long TimeAt(ColumnVector[] cells, int row) => Type!.Kind == SqlKind.Date
        ? long.CreateSaturating((Int128)cells[Index].Bits[row] * WallClock.DayNs)
        : cells[Index].Bits[row];

    /// <summary>Returns a cell that is not null as text. A time is in RFC 3339, with the offset of its zone.</summary>
    public string TextAt(ColumnVector[] cells, int row) => IsSelector
        ? $"{{value: {(this with { IsSelector = false }).TextOrNull(cells, row)}, "
            + $"time: {new ResultColumn("", Index + 1, SqlType.Timestamp).TextOrNull(cells, row)}}}"
        : Type?.Kind switch
        {
            SqlKind.Timestamp => Format(cells[Index].Bits[row], Type),
            SqlKind.Date => TimeText.Date(cells[Index].Bits[row]),
            _ when cells[Index].TypeAt(row) == Tsdb.Model.Schema.FieldType.Float64 => Tsdb.Model.Text.DoubleText.Compact(cells[Index].NumberAt(row)),
            _ => cells[Index][row].ToString(),
        };

    private static string Format(long timeNs, SqlType type)
    {
        long offsetNs = WallClock.OffsetNs(timeNs, type.NamedZone);
        string fraction = TimeText.Nanoseconds(timeNs).TrimEnd('0');
        return $"{TimeText.ClockOf(timeNs, type.NamedZone):s}{(fraction is "" ? "" : ".")}{fraction}{(offsetNs == 0 ? "Z" : TimeText.Offset(offsetNs, ":"))}";
    }

    private string TextOrNull(ColumnVector[] cells, int row) => cells[Index].IsNull(row) ? "null" : TextAt(cells, row);
}

/// <summary>The columns of a statement, and how they form series: one for each of the values, and each combination of the keys.</summary>
internal sealed record ResultShape(int Statement, ResultColumn[] Columns)
{
    public bool IsSql { get; init; }

    public ResultColumn? Time { get; init; }

    public ResultColumn[] Keys { get; init; } = [];

    public ResultColumn[] Values { get; init; } = [];

    /// <summary>If the times are the starts of bins, returns the end of one.</summary>
    public Func<long, long>? EndOfBin { get; init; }

    /// <summary>The zone of the days, if the times are dates.</summary>
    public NodaTime.DateTimeZone? DateZone { get; init; }

    /// <summary>True if the times are those of stored rows.</summary>
    public bool HasStoredTimes { get; init; }

    /// <summary>The cell with the time of the newest stored row that a row stands for.</summary>
    public int? NewestIndex { get; init; }

    public bool CanBeDrawn => Time is not null && Values.Any(column => column.IsNumeric);
}

/// <summary>Some rows of a table of a result, which are valid until the next are taken.</summary>
internal sealed record ResultPiece(ResultShape Shape, ColumnVector[] Cells, int Count)
{
    public string Name { get; init; } = "";

    public IReadOnlyList<Label> Tags { get; init; } = [];

    /// <summary>True if the piece before is of the same table.</summary>
    public bool Continues { get; init; }
}
