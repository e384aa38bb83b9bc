using Tsdb.Ingest.Importing.Tables.Mapping;
using Tsdb.Ingest.Importing.Tables.Sources;

namespace Tsdb.Ingest.Importing.Tables;

/// <summary>Tells the rows of another source from a correction of the stored ones, by the fields that could name a source (docs/decisions/0150).</summary>
internal sealed class SourceColumns
{
    private readonly List<Candidate> _candidates = [];

    public SourceColumns(TableMapping mapping)
    {
        ColumnMapping columns = mapping.Columns;
        if (columns.TimeKeys.Count == 0 || mapping.Request.Overwrites)
        {
            return;
        }

        ColumnSample[] fields = [.. columns.Samples.Where(sample => columns[sample.Key].IsField && 2 * sample.Cells.Count > columns.RowCount)];
        if (columns.HasDoubtfulTime)
        {
            _candidates.AddRange(fields.Select(sample => new Candidate(columns[sample.Key].StoredName, IsConstant: true, IsName: true)));
            return;
        }

        // Each number of a single row is constant. So only the first counts, and only if nothing else says where the row comes from.
        bool isNamed = mapping.Request.Import.ExtraLabels.Count > 0 || columns.Samples.Any(sample => columns[sample.Key].Role == ColumnRole.Tag);
        foreach (ColumnSample sample in fields.Where(sample => sample.Shape == TimeShape.None && sample.Values.Any()))
        {
            bool isText = IsText(sample, columns[sample.Key].Role);
            bool isCounted = columns.RowCount > 1 || (sample == fields[0] && !isNamed);
            if (isText || (isCounted && fields.Length > 1 && !ColumnNames.IsReading(sample.Key) && sample.Values.All(CellValues.IsDigits)))
            {
                bool isName = isText && !IsRemark(sample);
                bool mayTell = fields.Length > 1 && (isText || sample == fields[0] || sample.Repeats) && !_candidates.Exists(other => other.TellsRowsApart);
                Add(new Candidate(columns[sample.Key].StoredName, sample.IsConstant, isName, mayTell && columns.TellsRowsApart(sample)));
            }
        }
    }

    /// <summary>The names of the fields that could name a source.</summary>
    public IEnumerable<string> Names => _candidates.Select(candidate => candidate.Name);

    /// <summary>Returns the fields that together identify the source of a row; none if the rows correct the stored ones.</summary>
    public string[] Find(StoredOverlap stored) => _candidates.Exists(candidate => ShowsOtherSource(candidate, stored))
        ? [.. _candidates.Where(candidate => candidate.IsConstant || ShowsOtherSource(candidate, stored)).Select(candidate => candidate.Name)]
        : [];

    private static bool IsText(ColumnSample sample, ColumnRole role) =>
        !sample.Values.All(CellValues.IsQuantity) && (role == ColumnRole.String || !sample.Values.Any(CellValues.IsNumber));

    private static bool IsRemark(ColumnSample sample) =>
        ColumnNames.IsText(sample.Key) || ColumnNames.IsReading(sample.Key) || sample.Values.All(CellValues.IsState);

    private static bool ShowsOtherSource(Candidate candidate, StoredOverlap stored)
    {
        if (stored.Fields.GetValueOrDefault(candidate.Name) is not { Rows: > 0 } changes)
        {
            return false;
        }

        // A correction leaves most rows with their name. A number or a remark that changes by itself is a correction too.
        long differing = candidate.IsName ? changes.Rows : changes.RowsWithOtherChanges;
        bool hasNeighbors = changes.SeparatesStoredRows || (differing > 0 && !stored.IsOfOneFile);
        return candidate.TellsRowsApart || 2 * differing > stored.ComparedRows || (candidate.IsConstant && hasNeighbors);
    }

    private void Add(Candidate candidate)
    {
        if (candidate.IsConstant || candidate.IsName || candidate.TellsRowsApart)
        {
            _candidates.Add(candidate);
        }
    }

    /// <param name="Name">The name of its field.</param>
    /// <param name="IsConstant">Whether it has one value in the first rows.</param>
    /// <param name="IsName">Whether it is text that is neither a state nor a remark.</param>
    /// <param name="TellsRowsApart">Whether it tells the import's own rows with equal times apart.</param>
    private sealed record Candidate(string Name, bool IsConstant, bool IsName, bool TellsRowsApart = false);
}
