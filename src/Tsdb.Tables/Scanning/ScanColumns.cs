using Tsdb.Model.Reading;
using Tsdb.Model.Schema;
using Tsdb.Tables.Batches;

namespace Tsdb.Tables.Scanning;

/// <summary>A field, with the type to read it as.</summary>
internal sealed record ScanField(string Name, FieldType Type)
{
    /// <summary>What <see cref="IsWideOnly"/> reads for an integer that is omitted, so that its float does not stand in for it.</summary>
    public const long OmittedWide = 0;

    /// <summary>True if the type is not a cast, so that a value which does not fit it keeps its own.</summary>
    public bool IsInferred { get; init; }

    /// <summary>True to leave out a value that does not fit the type, with a warning.</summary>
    public bool IsStrict { get; init; }

    /// <summary>True to read only the integers of this type that a float cannot hold.</summary>
    public bool IsWideOnly { get; init; }

    /// <summary>True to read the float 1 for a staleness marker. A number reads as 0, or is skipped.</summary>
    public bool IsStaleness { get; init; }

    /// <summary>True to fail at an integer of 2^53 or more, which a column of floats would round without being asked to.</summary>
    public bool RefusesWide { get; init; }

    /// <summary>True to read a tag of a subquery like a field.</summary>
    public bool IsTag { get; init; }

    /// <summary>Set if the condition is false for null, and for all values but these.</summary>
    public ValueFilter? Required { get; init; }
}

/// <summary>Returns a Boolean for each row. Not thread-safe.</summary>
internal delegate ColumnVector RowTest(SourceSeries series, Batch rows);

/// <summary>A condition on rows.</summary>
/// <param name="Inputs">The indexes of the fields that it reads.</param>
/// <param name="CreateTest">Creates the test for one thread, given the owner of its buffers.</param>
internal sealed record RowCondition(int[] Inputs, Func<BatchMemory, RowTest> CreateTest)
{
    /// <summary>True if it fails for a row in which all inputs are null. Requires <see cref="ScanColumns.HasRowsOfAllFields"/>.</summary>
    public bool NeedsInput { get; init; }
}

/// <summary>What a scan reads. A row of a measurement exists where one of the returned fields has a value.</summary>
/// <param name="Fields">The fields to return, and then those that only the condition reads.</param>
/// <param name="ReturnedCount">The number of fields to return.</param>
/// <param name="Condition">Selects the rows; null for all.</param>
internal sealed record ScanColumns(ScanField[] Fields, int ReturnedCount, RowCondition? Condition = null)
{
    /// <summary>The number of leading fields of which any makes a row exist: those that are returned, or all.</summary>
    public int RowFieldCount => HasRowsOfAllFields ? Fields.Length : ReturnedCount;

    /// <summary>True if a row of a measurement also exists where only a field that is not returned has a value.</summary>
    public bool HasRowsOfAllFields { private get; init; }
}
