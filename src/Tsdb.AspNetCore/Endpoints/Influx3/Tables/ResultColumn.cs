using Tsdb.Sql.Types;

namespace Tsdb.AspNetCore.Endpoints.Influx3.Tables;

/// <summary>A column of a <see cref="ResultLayout"/>.</summary>
/// <param name="Name">The name, which is unique in the table.</param>
/// <param name="Type">The type. In InfluxQL, single values may have another.</param>
/// <param name="Role">What it is in its measurement.</param>
/// <param name="Index">Its index in <see cref="TableRows.Columns"/>.</param>
internal sealed record ResultColumn(string Name, SqlType Type, ColumnRole Role, int Index)
{
    /// <summary>The members of a struct, which has no type or values of its own; otherwise empty.</summary>
    public IReadOnlyList<ResultColumn> Members { get; init; } = [];

    public bool IsStruct => Members.Count > 0;

    /// <inheritdoc cref="SqlColumn.PlainName"/>
    public string? PlainName { get; init; }

    /// <inheritdoc cref="SqlColumn.Scale"/>
    public int? Scale { get; init; }

    public bool IsNullable { get; init; } = true;

    /// <summary>True if the empty string stands for null, as it does for a missing tag in InfluxQL.</summary>
    public bool IsEmptyNull { get; init; }

    /// <summary>True if its strings are any bytes, which only Arrow can hold.</summary>
    public bool IsBinary { get; init; }
}
