using Tsdb.Model.Labels;
using Tsdb.Model.Schema;

namespace Tsdb.InfluxQL;

/// <summary>One table of a statement's result.</summary>
public sealed class InfluxSeries
{
    private readonly long[] _timesNs;
    private readonly FieldValue[][] _values;

    internal InfluxSeries(string? name, IReadOnlyList<Label> tags, IReadOnlyList<string> columns, long[]? timesNs, FieldValue[][] values, int rowCount)
    {
        (Name, Tags, Columns, RowCount) = (name, tags, columns, rowCount);
        (HasTime, _timesNs, _values) = (timesNs is not null, timesNs ?? [], values);
    }

    /// <summary>The measurement; null for a table that has no name.</summary>
    public string? Name { get; }

    /// <summary>The tags of <c>GROUP BY</c>, sorted by key. A missing tag has the empty value.</summary>
    public IReadOnlyList<Label> Tags { get; }

    /// <summary>The column names. The first one is the time if <see cref="HasTime"/> is true.</summary>
    public IReadOnlyList<string> Columns { get; }

    /// <summary>True for the result of a <c>SELECT</c>.</summary>
    public bool HasTime { get; }

    /// <summary>The number of rows.</summary>
    public int RowCount { get; }

    /// <summary>The time of each row in nanoseconds since the Unix epoch; empty unless <see cref="HasTime"/> is true.</summary>
    public ReadOnlySpan<long> TimesNs => HasTime ? _timesNs.AsSpan(0, RowCount) : [];

    /// <summary>Returns a cell. The time is an integer in nanoseconds.</summary>
    /// <param name="row">The 0-based row.</param>
    /// <param name="column">The index in <see cref="Columns"/>.</param>
    public FieldValue this[int row, int column] =>
        HasTime && column == 0 ? FieldValue.From(TimesNs[row]) : _values[HasTime ? column - 1 : column].AsSpan(0, RowCount)[row];
}
