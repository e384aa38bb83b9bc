using System.Diagnostics;
using System.Runtime.InteropServices;
using Tsdb.Model.Labels;
using Tsdb.Model.Schema;
using Tsdb.Tables.Batches;

namespace Tsdb.InfluxQL;

/// <summary>One table of a statement's result.</summary>
public sealed class InfluxSeries
{
    private const int ColumnBytes = 64;

    private readonly ReadOnlyMemory<long> _timesNs;
    private readonly ColumnVector[] _values;

    internal InfluxSeries(
        string? name, IReadOnlyList<Label> tags, IReadOnlyList<string> columns, ReadOnlyMemory<long>? timesNs, ColumnVector[] values, int rowCount)
    {
        (Name, Tags, Columns, RowCount) = (name, tags, columns, rowCount);
        (HasTime, _timesNs, _values) = (timesNs is not null, timesNs ?? default, values);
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
    public ReadOnlySpan<long> TimesNs => _timesNs.Span;

    /// <summary>True for a further piece of the series before it in a streamed result.</summary>
    public bool Continues { get; internal init; }

    /// <summary>The planned type of each of the <see cref="Columns"/>, which a value may not fit; null for a listing with rows.</summary>
    internal IReadOnlyList<FieldType>? ColumnTypes { get; init; }

    /// <summary>The plan of a <c>SELECT</c> that returns its rows.</summary>
    internal Analysis.SelectPlan? Plan { get; init; }

    /// <summary>The indexes of the columns that are tags.</summary>
    internal IReadOnlyList<int> TagColumns { private get; init; } = [];

    /// <summary>True if it only describes the columns of a result without series.</summary>
    internal bool IsPlaceholder { get; init; }

    /// <summary><see cref="TimesNs"/> as a column of integers.</summary>
    internal ColumnVector TimeColumn => MemoryMarshal.TryGetArray(_timesNs, out ArraySegment<long> times)
        ? new ColumnVector(times.Array!, types: null, strings: null, 1 << (int)FieldType.Signed64, times.Offset, times.Count)
        : throw new UnreachableException();

    /// <summary>The estimated memory.</summary>
    internal long SizeBytes => new Batch(_timesNs, _values).SizeBytes + ((long)ColumnBytes * (Columns.Count + Tags.Count));

    /// <summary>Returns a cell. The time is an integer in nanoseconds.</summary>
    /// <param name="row">The 0-based row.</param>
    /// <param name="column">The index in <see cref="Columns"/>.</param>
    public FieldValue this[int row, int column] =>
        HasTime && column == 0 ? FieldValue.From(TimesNs[row]) : ColumnOf(column)[row];

    /// <summary>Returns the cells of a column other than the time, by its index in <see cref="Columns"/>.</summary>
    internal ref readonly ColumnVector ColumnOf(int column) => ref _values[HasTime ? column - 1 : column];

    internal bool IsTagColumn(int column) => TagColumns.Contains(column);
}
