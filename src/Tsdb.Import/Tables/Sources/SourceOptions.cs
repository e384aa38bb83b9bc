using Tsdb.Ingest.Importing;

namespace Tsdb.Import.Tables.Sources;

/// <summary>What is needed to find the rows of an input.</summary>
/// <param name="Import">The encoding, the delimiter and the memory budget.</param>
internal sealed record SourceOptions(ImportRequest Import)
{
    public const string SheetParameter = "sheet";
    public const string RowsParameter = "rows";

    public string? Sheet { get; init; }

    /// <summary>The paths of the JSON members that hold the rows, where an object has several that could.</summary>
    public string[] RowPaths { get; init; } = [];

    /// <summary>Returns true for the path of a JSON array that is a column of its own.</summary>
    public Predicate<string> IsColumn { get; init; } = _ => false;

    /// <summary>Returns true for the path of a JSON array whose objects are rows even without times of their own, if they name their sources.</summary>
    public Predicate<string> MayListSources { get; init; } = _ => false;

    /// <summary>True for CSV that quotes all but its numbers, which have a decimal point whatever the text has.</summary>
    public bool QuotesText { get; init; }

    /// <summary>True if only the first rows are needed.</summary>
    public bool IsPreview { get; init; }
}
