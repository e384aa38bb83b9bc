using Tsdb.Import.Tables.Converting;
using Tsdb.Import.Tables.Mapping;
using Tsdb.Import.Tables.Sources;
using Tsdb.Model.Duplicates;

namespace Tsdb.Import.Tables;

/// <summary>What an import does beyond writing its rows.</summary>
/// <param name="IsDryRun">True to change nothing.</param>
/// <param name="Replaces">True to delete the stored rows in their place first.</param>
/// <param name="RequiresEmpty">True to change nothing unless there are known to be none.</param>
/// <param name="MaxReplacedRows">The most rows that replacing may delete, or else nothing is changed; null for any number.</param>
internal sealed record TableMode(bool IsDryRun = false, bool Replaces = false, bool RequiresEmpty = false, long? MaxReplacedRows = null)
{
    /// <summary>Returns true if the import may go on, given the stored rows in its place; null if they are unknown.</summary>
    public bool Allows(long? storedRows) => Replaces ? MaxReplacedRows is null || storedRows <= MaxReplacedRows : !RequiresEmpty || storedRows == 0;
}

/// <summary>What an import has found before it writes: questions, or else checked rows.</summary>
/// <param name="Mapping">Null if not even the rows were found.</param>
/// <param name="Questions">The ambiguities.</param>
internal sealed record TablePlan(TableMapping? Mapping, TableQuestion[] Questions) : IDisposable
{
    /// <inheritdoc cref="TableSuggestions.FindAsync"/>
    public TableSuggestion[] Suggestions { get; init; } = [];

    /// <summary>Null if there are questions.</summary>
    public CheckedTable? Rows { get; init; }

    /// <inheritdoc cref="ReplacedRows.Own"/>
    public RowSelection? Place { get; init; }

    /// <summary>Null if the stored rows were not compared.</summary>
    public StoredOverlap? Stored { get; init; }

    /// <summary>Null if no row is known to have the key of another.</summary>
    public RowCheck? Check { get; init; }

    /// <summary>The rule for such rows; null if it is not known.</summary>
    public TsdbDuplicates? Rule => RuleChoice.ParseRule(Check?.Rule) ?? Mapping?.Request.Import.Duplicates;

    public IReadOnlyList<string> Remarks { get; init; } = [];

    /// <summary>True once the table is prepared, so that the caller must write the rows.</summary>
    public bool IsReady { get; init; }

    /// <summary>Returns what the user should know.</summary>
    public IEnumerable<string> Notes(TableMode mode) =>
        [.. Rows?.Outcome.Notes(Rule) ?? [], .. Rows?.Mapping.Notes() ?? [], .. DescribeStored(mode), .. Remarks];

    /// <summary>The rows of the input that become part of an earlier one.</summary>
    public long MergedRows => Rows?.Outcome switch
    {
        { HasEqualKeys: true, Keys: var keys } when Rule == TsdbDuplicates.Keep => keys.Rows - keys.SharingRows,
        { HasEqualKeys: true, Keys: var keys } => keys.Rows,
        _ => 0,
    };

    public void Dispose() => Rows?.Dispose();

    private IEnumerable<string> DescribeStored(TableMode mode)
    {
        if (Stored is not { Rows: > 0 } stored)
        {
            yield break;
        }

        (string range, string bound) = (TableSuggestion.Describe(stored.Range), stored.IsExact ? "" : "At least ");
        yield return mode.Replaces
            ? $"{bound}{Counted.Of(stored.Rows, "stored row is", "stored rows are")} replaced, {range}."
            : $"{bound}{Counted.Of(stored.Rows, "row was", "rows were")} already there, {range}. To delete them first, use replace=true.";
        if (Check is { DifferentValues: > 0 and long values } && Rule != TsdbDuplicates.Reject && !mode.Replaces)
        {
            yield return Rule == TsdbDuplicates.Overwrite
                ? $"{Counted.Of(values, "stored value is", "stored values are")} overwritten with other data."
                : $"{Counted.Of(values, "stored value differs", "stored values differ")}, so both rows are kept.";
        }
    }
}
