namespace Tsdb.Sql.Types;

/// <summary>What a column is in its measurement.</summary>
internal enum ColumnRole
{
    Computed,
    Time,
    Tag,
    Field,
}

/// <summary>A column of a table or result.</summary>
/// <param name="Name">Its name, which is unique.</param>
/// <param name="Type">Its type; for a selector, that of the value.</param>
/// <param name="Role">Its origin.</param>
internal sealed record SqlColumn(string Name, SqlType Type, ColumnRole Role = ColumnRole.Computed)
{
    /// <summary>True for the struct of a selector, which takes two columns of a batch: <c>value</c>, then <c>time</c>.</summary>
    public bool IsSelector { get; init; }
}
