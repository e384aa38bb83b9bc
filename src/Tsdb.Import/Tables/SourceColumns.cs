using Tsdb.Import.Tables.Mapping;
using Tsdb.Import.Tables.Sources;

namespace Tsdb.Import.Tables;

/// <summary>Tells the rows of another source from a correction of the stored ones, by the fields that could name a source (docs/decisions/0150).</summary>
internal sealed class SourceColumns
{
    private readonly List<Candidate> _candidates = [];
    private readonly List<TableColumn> _unstatedNames = [];
    private readonly bool _keepsInDoubt;

    /// <param name="mapping">The columns of the import.</param>
    /// <param name="mayAsk">False if a question would tell the caller about rows that it must not read.</param>
    public SourceColumns(TableMapping mapping, bool mayAsk)
    {
        ColumnMapping columns = mapping.Columns;
        if (columns.TimeKeys.Count == 0 || mapping.Request.Overwrites)
        {
            return;
        }

        _keepsInDoubt = !mayAsk || mapping.Request.Stated.ContainsKey(ImportParameters.Duplicates);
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
        bool hasSeveralReadings = numbers.Length > 1 || values.Except(numbers).Any(IsState);
        foreach (ColumnSample sample in values)
        {
            (bool isText, bool isFirst, bool isLast) = (!numbers.Contains(sample), sample == fields[0], sample == fields[^1]);
            Kind kind = isText switch
            {
                true => IsRemark(sample) || (ColumnNames.IsReading(sample.Key) && !isPost) ? Kind.Remark : Kind.Name,
                _ when fields.Length == 1 || ColumnNames.IsReading(sample.Key) || !sample.Values.All(CellValues.IsNumber) => Kind.Reading,
                _ when columns.RowCount > 1 => isFirst && sample.IsConstant && IsWhole(sample) ? Kind.FirstInteger : Kind.Number,

                // Each number of a single row is constant, so its form and place must decide.
                _ when !IsWhole(sample) => isFirst && numbers.Length > 1 ? Kind.Fraction : Kind.Reading,
                _ when isPost => hasSeveralReadings || !isLast ? Kind.Name : Kind.Reading,
                _ => !isLast || !Array.TrueForAll(numbers, IsWhole) ? Kind.Number : Kind.Reading,
            };
            bool mayTell = fields.Length > 1 && (isText || (IsWhole(sample) && (isFirst || sample.Repeats)))
                && kind != Kind.Reading && !_candidates.Exists(other => other.TellsRowsApart);
            Add(new Candidate(columns[sample.Key].StoredName, sample.IsConstant, kind, mayTell && columns.TellsRowsApart(sample)));
            if (kind is Kind.Name or Kind.FirstInteger && sample.IsConstant && fields.Length > 1 && !columns.IsStated(sample.Key))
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

        /// <summary>A state or a message. Needs another change in most rows.</summary>
        Remark,

        /// <summary>A constant integer in the first field of a file. Counts like <see cref="Number"/>, but is the likelier name of a source.</summary>
        FirstInteger,

        /// <summary>Needs a row with another change. Most readings of two sources may be equal, as those of rain gauges are.</summary>
        Number,

        /// <summary>The first field of a single row. Needs another change, and is a corrected reading without one.</summary>
        Fraction,
    }

    /// <summary>The names of the fields that could name a source.</summary>
    public IEnumerable<string> Names => _candidates.Select(candidate => candidate.Name);

    /// <summary>Returns further fields that identify the source of a row; none if the rows correct those that they were compared with.</summary>
    /// <remarks>
    /// Only the strongest evidence counts in one call. Suppose that the gauges north and south are stored, and south is corrected to all zeros. Compared with
    /// north, both its name and its reading are other constants. Once its name has led to its own rows, the reading is seen to be a correction.
    /// </remarks>
    /// <param name="stored">The comparison with the rows that have the same values in the known fields.</param>
    /// <param name="known">The results of the earlier calls.</param>
    public string[] Find(StoredOverlap stored, string[] known)
    {
        List<Candidate> open = _candidates.FindAll(candidate => !known.Contains(candidate.Name));
        IEnumerable<Candidate>? strongest = open.Where(candidate => ShowsOtherSource(candidate, stored))
            .GroupBy(candidate => RankOf(candidate, stored)).MinBy(rank => rank.Key);
        return strongest is null ? [] : [.. strongest.Union(open.Where(one => one is { IsConstant: true, IsNumber: false })).Select(one => one.Name)];
    }

    /// <summary>Returns a question if only a number differs that is constant in both the rows and the stored ones; otherwise null.</summary>
    public TableQuestion? AskAbout(StoredOverlap stored) =>
        _candidates.Find(candidate => candidate.MayBeAsked && ChangesConstant(candidate, stored)) is not { } doubtful ? null : new(
            ImportParameters.Duplicates,
            $"{Counted.Of(stored.Fields[doubtful.Name].Rows, "stored row differs", "stored rows differ")} only in {doubtful.Name}, which is the same " +
            "throughout. Keep both if it names another source, and overwrite if this is a correction.",
            ["keep", "overwrite"]);

    /// <summary>Returns the question that takes the place of a comparison with the stored rows; null if no field evidently names a source.</summary>
    public TableQuestion? Ask() => _unstatedNames is [] ? null : new(
        TableRequest.ColumnsParameter,
        $"{string.Join(" or ", _unstatedNames.Select(column => column.Key))} may name the source. Only a tag keeps the rows of another from being " +
        "overwritten, since the stored ones cannot be read.",
        [string.Join(',', _unstatedNames.Select(column => $"{column.Key}:tag")), string.Join(',', _unstatedNames)]);

    private static bool IsText(ColumnSample sample, ColumnRole role) =>
        !sample.Values.All(CellValues.IsQuantity) && (role == ColumnRole.String || !sample.Values.Any(CellValues.IsNumber));

    private static bool IsRemark(ColumnSample sample) => ColumnNames.IsText(sample.Key) || sample.Values.All(CellValues.IsState);

    private static bool IsState(ColumnSample sample) => ColumnNames.IsReading(sample.Key) || sample.Values.All(CellValues.IsState);

    private static bool IsWhole(ColumnSample sample) => sample.Values.All(CellValues.IsDigits);

    private static bool ChangesConstant(Candidate candidate, StoredOverlap stored) =>
        candidate.IsConstant && stored.Fields.GetValueOrDefault(candidate.Name) is { Rows: > 0, IsStoredConstant: true };

    // Lower is stronger.
    private static int RankOf(Candidate candidate, StoredOverlap stored) => candidate switch
    {
        { IsNumber: false } or { TellsRowsApart: true } => 0,
        _ when !ChangesConstant(candidate, stored) => 3,
        { Kind: Kind.FirstInteger } => 1,
        _ => 2,
    };

    private bool ShowsOtherSource(Candidate candidate, StoredOverlap stored)
    {
        if (stored.Fields.GetValueOrDefault(candidate.Name) is not { Rows: > 0 } changes)
        {
            return false;
        }

        bool countsAlone = candidate.Kind switch
        {
            Kind.Name => true,
            Kind.FirstInteger or Kind.Number => changes.IsStoredConstant && _keepsInDoubt,
            _ => false,
        };
        bool countsAll = countsAlone || (candidate.IsNumber && changes.RowsWithOtherChanges > 0);
        long differing = countsAll ? changes.Rows : changes.RowsWithOtherChanges;

        // Readings differ between stored neighbors too, so a number needs more than that.
        bool hasNeighbors = (changes.SeparatesStoredRows && (countsAll || !candidate.IsNumber)) || (differing > 0 && !stored.IsOfOneFile);

        // A correction leaves most rows with their name.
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
    private sealed record Candidate(string Name, bool IsConstant, Kind Kind, bool TellsRowsApart = false)
    {
        public bool IsNumber => Kind is Kind.FirstInteger or Kind.Number or Kind.Fraction;

        public bool MayBeAsked => Kind is Kind.FirstInteger or Kind.Number;
    }
}
