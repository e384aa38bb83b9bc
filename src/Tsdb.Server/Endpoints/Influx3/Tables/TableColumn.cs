using Tsdb.InfluxQL;
using Tsdb.Model.Schema;

namespace Tsdb.Server.Endpoints.Influx3.Tables;

/// <summary>Where the values of a <see cref="TableColumn"/> come from.</summary>
internal enum ColumnRole
{
    /// <summary>The name of the series.</summary>
    Measurement,

    /// <summary>The database of a statement that lists its policies.</summary>
    Database,

    /// <summary>A tag of <c>GROUP BY</c>.</summary>
    GroupTag,
    Time,
    Tag,
    Field,
}

/// <summary>A column of a <see cref="TableLayout"/>.</summary>
/// <param name="Name">The name, which is unique in the table.</param>
/// <param name="Role">The source of the values.</param>
/// <param name="Type">The type of the values, unless they are times.</param>
/// <param name="Index">The index in <see cref="InfluxSeries.Tags"/> or <see cref="InfluxSeries.Columns"/>.</param>
internal sealed record TableColumn(string Name, ColumnRole Role, FieldType Type = FieldType.Text, int Index = 0)
{
    /// <summary>The value of a <see cref="ColumnRole.Database"/> column.</summary>
    public string? Database { get; init; }

    /// <summary>True if all rows of a series have the same value.</summary>
    public bool IsConstant => Role < ColumnRole.Time;

    /// <summary>Returns the value of a constant column. A missing tag is null.</summary>
    public string? ConstantOf(InfluxSeries series) => Role switch
    {
        ColumnRole.Measurement => series.Name,
        ColumnRole.Database => Database,
        _ => series.Tags[Index].Value is { Length: > 0 } value ? value : null,
    };
}
