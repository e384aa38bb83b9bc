namespace Tsdb.Import.Csv;

/// <summary>The definition of an imported column. Immutable.</summary>
/// <param name="Kind">Times, labels or values.</param>
/// <param name="Name">
/// The label or metric name; empty for a value column whose metric name comes from another column. For a time column, its format or empty.
/// </param>
/// <param name="Index">The position of the column, from 0.</param>
internal sealed record CsvColumn(CsvColumnKind Kind, string Name, int Index = 0)
{
    /// <summary>The name as UTF-8.</summary>
    public byte[] NameUtf8 { get; } = System.Text.Encoding.UTF8.GetBytes(Name);
}

/// <summary>The kinds of columns.</summary>
internal enum CsvColumnKind : byte
{
    /// <summary>The time of the line's samples, or a part of it, such as the date.</summary>
    Time,

    /// <summary>A label of the line's series.</summary>
    Label,

    /// <summary>A sample's value.</summary>
    Metric,
}
