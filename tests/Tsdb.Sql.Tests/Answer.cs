using Tsdb.Sql.Types;
using Tsdb.Tables.Batches;

namespace Tsdb.Sql.Tests;

/// <summary>A whole result. A selector's struct takes two cells.</summary>
internal sealed record Answer(IReadOnlyList<SqlColumn> Columns, List<object?[]> Rows, IReadOnlyList<string> Warnings)
{
    public IReadOnlyList<string> Hints { get; init; } = [];

    public static Answer Read(SqlCursor cursor)
    {
        SqlType[] types = [.. cursor.Columns.SelectMany(column => column.IsSelector ? [column.Type, SqlType.Timestamp] : new[] { column.Type })];
        var rows = new List<object?[]>();
        while (cursor.MoveNext())
        {
            RowBatch batch = cursor.Current;
            for (int row = 0; row < batch.Count; row++)
            {
                var cells = new object?[types.Length];
                for (int column = 0; column < cells.Length; column++)
                {
                    cells[column] = Cell(batch.Columns[column], row, types[column]);
                }

                rows.Add(cells);
            }
        }

        return new Answer(cursor.Columns, rows, [.. cursor.Warnings]) { Hints = cursor.Hints };
    }

    /// <summary>Describes the first difference in values or types; null if there is none. Unless order matters, it sorts both lists.</summary>
    public string? DifferenceFrom(List<object?[]> expected, bool isOrdered)
    {
        if (!isOrdered)
        {
            expected.Sort(CompareRows);
            Rows.Sort(CompareRows);
        }

        int same = expected.Zip(Rows, CompareRows).TakeWhile(order => order == 0).Count();
        string At(List<object?[]> rows) => $"[{Print(rows.ElementAtOrDefault(same) ?? [])}] of {rows.Count} rows";
        return same == Math.Max(expected.Count, Rows.Count) ? null : $"row {same + 1}: expected {At(expected)}, got {At(Rows)}";
    }

    /// <summary>Returns the rows in one line, such as <c>a 1i 2.5, b 2u null</c>. Timestamps and durations are nanoseconds.</summary>
    public override string ToString() => string.Join(", ", Rows.Select(Print));

    private static string Print(object?[] row) =>
        string.Join(' ', row.Select(cell => cell switch { null => "null", long => $"{cell}i", ulong => $"{cell}u", _ => $"{cell}" }));

    private static object? Cell(in ColumnVector column, int row, SqlType type) => type.Kind switch
    {
        _ when column.IsNull(row) => null,
        _ when column.TypeAt(row) != type.Storage => throw new InvalidOperationException($"A column of {type} has a value of {column.TypeAt(row)}."),
        SqlKind.Timestamp => new Timestamp(column.Bits[row]),
        SqlKind.Date => new Date(column.Bits[row]),
        SqlKind.Duration => new Duration(column.Bits[row]),
        _ => column[row].ToObject(),
    };

    private static int CompareRows(object?[] left, object?[] right)
    {
        int order = left.Length.CompareTo(right.Length);
        for (int i = 0; order == 0 && i < left.Length; i++)
        {
            order = CompareCells(left[i], right[i]);
        }

        return order;
    }

    // The tolerance allows another order of summation, but not an epoch without its milliseconds.
    private static int CompareCells(object? left, object? right) => (left, right) switch
    {
        (null, _) or (_, null) => (left is null).CompareTo(right is null),
        (double a, double b) when Math.Abs(a - b) <= Math.Max(1e-9, 1e-13 * Math.Min(Math.Abs(a), Math.Abs(b))) => 0,
        (string a, string b) => string.CompareOrdinal(a, b),
        (Timestamp a, Timestamp b) => a.Ns.CompareTo(b.Ns),
        (Duration a, Duration b) => a.Ns.CompareTo(b.Ns),
        (Date a, Date b) => a.Days.CompareTo(b.Days),
        _ when left.GetType() == right.GetType() => ((IComparable)left).CompareTo(right),
        _ => string.CompareOrdinal(left.GetType().Name, right.GetType().Name),
    };

    public sealed record Timestamp(long Ns)
    {
        public static Timestamp Of(DateTime time) => new((time - DateTime.UnixEpoch).Ticks * TimeSpan.NanosecondsPerTick);

        public override string ToString() => $"{Ns}";
    }

    public sealed record Duration(long Ns)
    {
        public override string ToString() => $"{Ns}ns";
    }

    public sealed record Date(long Days)
    {
        public static Date Of(DateOnly date) => new(date.DayNumber - DateOnly.FromDateTime(DateTime.UnixEpoch).DayNumber);

        public override string ToString() => $"{Days}d";
    }
}
