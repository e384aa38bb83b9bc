namespace Tsdb.Sql.Types;

/// <summary>What a column is in its measurement.</summary>
internal enum ColumnRole
{
    Computed,
    Time,
    Tag,
    Field,
}

/// <summary>How a column tells the rows of a result apart.</summary>
internal enum KeyRole
{
    /// <summary>Not at all: it is computed for a group, as an aggregate is.</summary>
    None,

    /// <summary>It may: it comes from rows that are not grouped, or is a literal string.</summary>
    Possible,

    /// <summary>It is a key of the groups.</summary>
    Selected,

    /// <summary>It is a key that the query does not select, and follows the selected columns.</summary>
    Added,
}

/// <summary>A column of a table or result.</summary>
/// <param name="Name">Its name, which is unique.</param>
/// <param name="Type">Its type; for a selector, that of the value.</param>
/// <param name="Role">Its origin.</param>
internal sealed record SqlColumn(string Name, SqlType Type, ColumnRole Role = ColumnRole.Computed)
{
    /// <summary>True for the struct of a selector, which takes two columns of a batch: <c>value</c>, then <c>time</c>.</summary>
    public bool IsSelector { get; init; }

    /// <summary>Known only with <see cref="SqlRequest.FindsKeys"/>.</summary>
    public KeyRole Key { get; init; }

    /// <inheritdoc cref="Model.Records.ResultColumnType.PlainName"/>
    public string? PlainName { get; init; }

    /// <inheritdoc cref="Model.Records.ResultColumnType.Scale"/>
    public int? Scale { get; init; }
}
