using Tsdb.Model.Labels;
using Tsdb.Model.Schema;

namespace Tsdb.Model.Records;

/// <summary>Some rows of one table of a streamed result.</summary>
/// <param name="Tags">The tags of <c>GROUP BY</c>, including the empty ones.</param>
/// <param name="Columns">The column names.</param>
/// <param name="Rows">The rows, which may be computed on demand. A time is integer nanoseconds in InfluxQL, and a <see cref="TimeCell"/> in SQL.</param>
internal sealed record RecordTable(IReadOnlyList<Label> Tags, IReadOnlyList<string> Columns, IEnumerable<object?[]> Rows)
{
    /// <summary>The type of each column of an SQL result. Empty for InfluxQL.</summary>
    public IReadOnlyList<ResultColumnType> Types { get; init; } = [];
}

/// <summary>A part of a streamed result.</summary>
/// <param name="Tables">Its tables.</param>
/// <param name="Warnings">Its warnings, which may repeat those of earlier parts.</param>
internal sealed record RecordPart(IEnumerable<RecordTable> Tables, IEnumerable<string> Warnings)
{
    /// <summary>Its hints, which may repeat too.</summary>
    public IEnumerable<string> Hints { get; init; } = [];

    /// <summary>The causes of those warnings that are about a column.</summary>
    public IReadOnlyList<ColumnWarning> ColumnWarnings { get; init; } = [];
}
