using Tsdb.Import.Tables.Converting;
using Tsdb.Import.Tables.Mapping;

namespace Tsdb.Import.Tables;

/// <summary>The stored rows that an import stands in for: those with its tags in its time range, and those of earlier imports of the same file.</summary>
internal sealed class ReplacedRows
{
    /// <param name="rows">The rows of the import.</param>
    /// <param name="import">Identifies their file; null if it is not remembered.</param>
    public ReplacedRows(CheckedTable rows, SavedImport? import)
    {
        TableRequest request = rows.Mapping.Request;
        if (rows.Mapping.Columns.TimeKeys.Count == 0)
        {
            return; // rows with the time of their receipt stand in for none
        }

        RowSelection exact = rows.Outcome.Extent.ToSelectionInAnyRoles(request.Import.ExtraLabels, request.Stored);
        RowSelection own = Own = exact.WithMovedRows();
        ILookup<bool, SavedImport> byFile = request.Stored.Mapping.Imports.Where(one => one.Policy == import?.Policy).ToLookup(one => one.File == import!.File);
        List<RowSelection> all = [.. own.Without(request.Replaced)];
        IEnumerable<RowSelection> parts = byFile[true].Where(one => !one.Rows.IsSameAs(exact)).SelectMany(one => one.ToParts());
        foreach (RowSelection earlier in parts.SelectMany(part => part.Without(request.Replaced)))
        {
            // A wrong zone has shifted the file into the range of its neighbor, whose rows there cannot be told from its own.
            RowSelection[] neighbors = [.. byFile[false].SelectMany(one => one.ToParts()).Where(other => other.SharesSeries(earlier))];
            all.AddRange(earlier.Without(neighbors));
            Remarks.UnionWith(
                from neighbor in neighbors
                let shared = earlier.Within(neighbor.Range)
                where !shared.Range.IsEmpty
                from kept in shared.Without([own])
                select $"An earlier import of this file overlaps another file {TableSuggestion.Describe(kept.Range)}, so replace that file too.");
        }

        Selections = [.. all];
    }

    /// <summary>Those with its tags in its time range; null if it has no times.</summary>
    public RowSelection? Own { get; }

    /// <summary>All of them, in parts that may overlap, beginning with those of <see cref="Own"/>.</summary>
    public RowSelection[] Selections { get; } = [];

    /// <summary>Says which rows of earlier imports are not among them.</summary>
    public HashSet<string> Remarks { get; } = [];
}
