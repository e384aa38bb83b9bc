using Tsdb.Tables.Batches;

namespace Tsdb.Tables.Rows;

/// <summary>Some rows of any series, valid until the next are taken.</summary>
/// <param name="Count">Their number; at least 1.</param>
/// <param name="Columns">The columns; there may be none.</param>
internal readonly record struct TableBatch(int Count, ColumnVector[] Columns);

/// <summary>What a column of a <see cref="TableBatch"/> has.</summary>
internal abstract record RowInput
{
    private RowInput()
    {
    }

    /// <summary>The time, as an integer.</summary>
    internal sealed record Time : RowInput;

    /// <summary>A field, by its index in the scan.</summary>
    internal sealed record Field(int Index) : RowInput;

    /// <summary>The value of a stored label.</summary>
    internal sealed record Tag(string Label) : RowInput;

    /// <summary>The canonical form of some labels, or of all, as a string. Its code changes with the series.</summary>
    internal sealed record TagSet(IReadOnlyCollection<string>? Labels) : RowInput;
}

/// <summary>The columns that a scan of rows returns, and which rows.</summary>
/// <param name="Returned">The columns.</param>
internal sealed record RowLayout(RowInput[] Returned)
{
    /// <summary>The columns that the condition reads. The others are decoded only where a row passes.</summary>
    public RowInput[] Tested { get; init; } = [];

    /// <summary>Creates the condition for one thread, which returns a Boolean for each row; null to return all rows.</summary>
    public Func<BatchMemory, Func<TableBatch, ColumnVector>>? CreateCondition { get; init; }
}
