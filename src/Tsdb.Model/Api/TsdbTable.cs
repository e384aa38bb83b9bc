using Tsdb.Model.Labels;
using Tsdb.Model.Time;

namespace Tsdb;

/// <summary>One table of an InfluxQL or SQL result.</summary>
public sealed class TsdbTable
{
    /// <summary>The 0-based index of the statement that returned the table.</summary>
    public int Statement { get; init; }

    /// <summary>The measurement; empty for a table that has no name.</summary>
    public string Name { get; init; } = "";

    /// <summary>The tags of <c>GROUP BY</c>.</summary>
    public LabelSet Tags { get; init; } = LabelSet.Empty;

    /// <summary>The column names. In InfluxQL, the first column of a <c>SELECT</c> is the time.</summary>
    public required IReadOnlyList<string> Columns { get; init; }

    /// <summary>
    /// The rows. In InfluxQL, a cell is a <see cref="DateTimeOffset"/> in a first column named <c>time</c>, and otherwise null, a <see cref="double"/>,
    /// <see cref="long"/>, <see cref="ulong"/>, <see cref="bool"/> or <see cref="string"/>. A float that is not finite is null.
    /// SQL keeps such floats, and any column may have a <see cref="DateTimeOffset"/>, <see cref="DateOnly"/>, <see cref="TimeSpan"/> or, for a selector,
    /// a dictionary with <c>value</c> and <c>time</c>.
    /// </summary>
    public required IReadOnlyList<IReadOnlyList<object?>> Rows { get; init; }

    /// <summary>Formats the name and tags, the columns, and the first rows.</summary>
    public override string ToString()
    {
        string[] rows = [.. Rows.Take(ResultText.MaxLines).Select(row => string.Join('\t', row.Select(ResultText.Cell)))];
        string[] rest = Rows.Count > rows.Length ? [$"... {Rows.Count - rows.Length} more"] : [];
        return string.Join(Environment.NewLine, [$"{Name}{(Tags.IsEmpty ? "" : Tags)}", string.Join('\t', Columns), .. rows, .. rest]);
    }

    /// <summary>Converts a value of InfluxQL, with times as integer nanoseconds, to a cell of <see cref="Rows"/>.</summary>
    internal static object? CellOf(object? value, IReadOnlyList<string> columns, int column) => value switch
    {
        long timeNs when column == 0 && columns[0] == "time" => Timestamps.ToDateTimeOffset(timeNs),
        double number when !double.IsFinite(number) => null,
        _ => value,
    };
}
