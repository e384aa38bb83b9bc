namespace Tsdb.Model.Records;

/// <summary>What ADO.NET needs to know about a column of an SQL result.</summary>
/// <param name="Name">The type, as the format <c>typed</c> names it.</param>
internal sealed record ResultColumnType(string Name)
{
    /// <summary>The <see cref="Scale"/> of a decimal whose places are not known. No <see cref="decimal"/> has more.</summary>
    public const int AnyScale = 28;

    /// <summary>The name that a mapper expects, if the column has another: <c>time</c> for a join's second one, and <c>price</c> for its cast.</summary>
    public string? PlainName { get; init; }

    /// <summary>The decimal places of a float that the query casts to <c>decimal</c>; null for any other column.</summary>
    public int? Scale { get; init; }

    /// <summary>True for a timestamp in a zone that the query names.</summary>
    public bool HasZone { get; init; }
}
