using Tsdb.Ingest.Importing.Tables.Mapping;
using Tsdb.Ingest.Importing.Tables.Sources;

namespace Tsdb.Ingest.Importing.Tables;

/// <summary>Tells the rows of another source from a correction of the stored ones, by the fields that could name a source (docs/decisions/0150).</summary>
internal sealed class SourceColumns
{
    private readonly List<Candidate> _candidates = [];
    private readonly List<TableColumn> _unstatedNames = [];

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
            _candidates.AddRange(fields.Select(sample => new Candidate(columns[sample.Key].StoredName, IsConstant: true, Kind.Name)));
            return;
        }

        // A file can be imported again, but an overwritten post is lost. So in a post, less evidence suffices.
        bool isPost = columns.IsJson && columns.RowCount == 1 && fields.Length > 1;
        ColumnSample[] values = Array.FindAll(fields, sample => sample.Shape == TimeShape.None && sample.Values.Any());
        ColumnSample[] numbers = Array.FindAll(values, sample => !IsText(sample, columns[sample.Key].Role));
        foreach (ColumnSample sample in values)
        {
            (bool isText, bool isFirst) = (!numbers.Contains(sample), sample == fields[0]);
            Kind kind = isText switch
            {
                true => IsRemark(sample) || (ColumnNames.IsReading(sample.Key) && !isPost) ? Kind.Remark : Kind.Name,
                _ when fields.Length == 1 || ColumnNames.IsReading(sample.Key) || !sample.Values.All(CellValues.IsNumber) => Kind.Reading,
                _ when columns.RowCount > 1 => isFirst && sample.IsConstant && IsWhole(sample) ? Kind.Name : Kind.Number,

                // Each number of a single row is constant, so its form and place must decide.
                _ when !IsWhole(sample) => isFirst && numbers.Length > 1 ? Kind.Number : Kind.Reading,
                _ when isPost => numbers.Length > 1 || sample != fields[^1] ? Kind.Name : Kind.Reading,
                _ => sample != fields[^1] || !Array.TrueForAll(numbers, IsWhole) ? Kind.Number : Kind.Reading,
            };
            bool mayTell = fields.Length > 1 && (isText || (IsWhole(sample) && (isFirst || sample.Repeats)))
                && kind != Kind.Reading && !_candidates.Exists(other => other.TellsRowsApart);
            Add(new Candidate(columns[sample.Key].StoredName, sample.IsConstant, kind, mayTell && columns.TellsRowsApart(sample)));
            if (kind == Kind.Name && sample.IsConstant && fields.Length > 1 && !columns.IsStated(sample.Key))
            {
                _unstatedNames.Add(columns[sample.Key]);
            }
        }
    }

    private enum Kind
    {
        Reading,

        /// <summary>Shows another source by itself.</summary>
        Name,

        /// <summary>Needs a row with another change. Most readings of two sources may be equal, as those of rain gauges are.</summary>
        Number,

        /// <summary>A state or a message. Needs another change in most rows.</summary>
        Remark,
    }

    /// <summary>The names of the fields that could name a source.</summary>
    public IEnumerable<string> Names => _candidates.Select(candidate => candidate.Name);

    /// <summary>Returns the fields that together identify the source of a row; none if the rows correct the stored ones.</summary>
    public string[] Find(StoredOverlap stored) => _candidates.Exists(candidate => ShowsOtherSource(candidate, stored))
        ? [.. _candidates.Where(candidate => candidate.IsConstant || ShowsOtherSource(candidate, stored)).Select(candidate => candidate.Name)]
        : [];

    /// <summary>Returns the question that takes the place of a comparison with the stored rows; null if no field evidently names a source.</summary>
    public TableQuestion? Ask() => _unstatedNames is [] ? null : new(
        TableRequest.ColumnsParameter,
        $"{string.Join(" or ", _unstatedNames.Select(column => column.Key))} may name the source. Only a tag keeps the rows of another from being " +
        "overwritten, since the stored ones cannot be read.",
        [string.Join(',', _unstatedNames.Select(column => $"{column.Key}:tag")), string.Join(',', _unstatedNames)]);

    private static bool IsText(ColumnSample sample, ColumnRole role) =>
        !sample.Values.All(CellValues.IsQuantity) && (role == ColumnRole.String || !sample.Values.Any(CellValues.IsNumber));

    private static bool IsRemark(ColumnSample sample) => ColumnNames.IsText(sample.Key) || sample.Values.All(CellValues.IsState);

    private static bool IsWhole(ColumnSample sample) => sample.Values.All(CellValues.IsDigits);

    private static bool ShowsOtherSource(Candidate candidate, StoredOverlap stored)
    {
        if (stored.Fields.GetValueOrDefault(candidate.Name) is not { Rows: > 0 } changes)
        {
            return false;
        }

        // A correction leaves most rows with their name.
        bool countsAll = candidate.Kind == Kind.Name || (candidate.Kind == Kind.Number && changes.RowsWithOtherChanges > 0);
        long differing = countsAll ? changes.Rows : changes.RowsWithOtherChanges;
        bool hasNeighbors = changes.SeparatesStoredRows || (differing > 0 && !stored.IsOfOneFile);
        return candidate.TellsRowsApart || 2 * differing > stored.ComparedRows || (candidate.IsConstant && hasNeighbors);
    }

    private void Add(Candidate candidate)
    {
        if (candidate.Kind != Kind.Reading && (candidate.IsConstant || candidate.Kind == Kind.Name || candidate.TellsRowsApart))
        {
            _candidates.Add(candidate);
        }
    }

    /// <param name="Name">The name of its field.</param>
    /// <param name="IsConstant">Whether it has one value in the first rows.</param>
    /// <param name="Kind">What its change shows.</param>
    /// <param name="TellsRowsApart">Whether it tells the import's own rows with equal times apart.</param>
    private sealed record Candidate(string Name, bool IsConstant, Kind Kind, bool TellsRowsApart = false);
}
