using Tsdb.Ingest.Importing.Csv;
using Tsdb.Ingest.Importing.Tables.Sources;
using Tsdb.Ingest.RemoteWrite;

namespace Tsdb.Ingest.Importing.Tables.Mapping;

/// <summary>Gives each column its role: the stated one, else the one that it has in the database, else the one that the first rows suggest.</summary>
internal sealed class ColumnMapping
{
    private const int MaxTagCandidates = 20;

    private readonly TableRequest _request;
    private readonly OrderedDictionary<string, ColumnSample> _samples = [];
    private readonly Dictionary<string, TableColumn> _columns = [];
    private readonly HashSet<string> _storedNames = [];
    private readonly List<string> _timeKeys = [];
    private readonly int _rowCount;
    private (string[]? Names, RowShape? Shape) _last;

    /// <param name="rows">The first readable rows.</param>
    /// <param name="request">What the user has stated.</param>
    /// <param name="isJson">Whether a row may lack any column, including the time.</param>
    /// <exception cref="MalformedMessageException">The stated columns do not fit the table.</exception>
    public ColumnMapping(List<TableRow> rows, TableRequest request, bool isJson)
    {
        _request = request;
        _rowCount = rows.Count;
        Collect(rows);
        string[] keys = [.. _samples.Keys];
        string[] headers = [.. Samples.Select(sample => sample.Header)];
        foreach (TableColumn stated in request.Columns)
        {
            string key = Resolve(stated, keys, headers, mustExist: !isJson || stated.Role == ColumnRole.Time);
            _columns[key] = stated with { Key = key };
            _timeKeys.Remove(key);
            _timeKeys.AddRange(stated.Role == ColumnRole.Time ? [key] : []);
        }

        if (_timeKeys.Count == 0)
        {
            InferTime(needsName: isJson && rows.Count == 1);
        }

        List<ColumnSample> undecided = Undecided();
        InferRoles();
        undecided.ForEach(KeepDeclaredType);
        if (_timeKeys.Count == 0 && rows.Count > 1 && (!isJson || CountEqualRows() > 0))
        {
            IEnumerable<ColumnSample> likely = Samples.Where(sample => sample.Shape != TimeShape.None).DefaultIfEmpty(Samples.First());
            Question ??= new(TableRequest.ColumnsParameter, "No column was recognized as the time.", [.. likely.Select(sample => $"{sample.Key}:time")]);
        }

        foreach (TableColumn column in _columns.Values)
        {
            ClaimName(column);
        }
    }

    /// <summary>Set if the time column is ambiguous.</summary>
    public TableQuestion? Question { get; private set; }

    /// <summary>The columns that were seen, in order.</summary>
    public IEnumerable<ColumnSample> Samples => _samples.Values;

    /// <summary>The columns that are joined to the time, in order.</summary>
    public IReadOnlyList<string> TimeKeys => _timeKeys;

    public TableColumn this[string key] => _columns[key];

    /// <summary>Returns the roles of a row's cells. A column that the first rows lack gets its role from its first value.</summary>
    /// <exception cref="MalformedMessageException">There are too many columns, or two have one name.</exception>
    public RowShape ShapeOf(TableRow row)
    {
        if (_last.Names != row.Names)
        {
            string[] keys = ColumnNames.KeysOf(row.Names);
            foreach ((int index, string key) in keys.Index().Where(key => !_samples.ContainsKey(key.Item)))
            {
                ColumnSample sample = SampleOf(key, row.Names[index]);
                sample.Cells[0] = row.Cells[index];
                ColumnRole own = sample.InferRole();
                if (_columns.TryAdd(key, new TableColumn(key, _request.StoredRole(key, own) ?? own)))
                {
                    ClaimName(_columns[key]);
                }

                sample.Cells.Clear();
            }

            _last = (row.Names, new RowShape([.. keys.Select(key => _columns[key])], _timeKeys));
        }

        return _last.Shape!;
    }

    /// <summary>The value of the parameter that states these roles.</summary>
    public override string ToString() => string.Join(',', _timeKeys.Union(_samples.Keys).Select(key => _columns[key]));

    private void Collect(List<TableRow> rows)
    {
        string[] keys = [];
        foreach ((int index, TableRow row) in rows.Index())
        {
            keys = index > 0 && rows[index - 1].Names == row.Names ? keys : ColumnNames.KeysOf(row.Names);
            for (int i = 0; i < keys.Length; i++)
            {
                ColumnSample sample = SampleOf(keys[i], row.Names[i]);
                if (row.Cells[i].Text.Length > 0)
                {
                    sample.Cells[index] = row.Cells[i];
                }
            }
        }
    }

    private ColumnSample SampleOf(string key, string header)
    {
        if (!_samples.TryGetValue(key, out ColumnSample? sample))
        {
            _request.Import.ReserveMemory?.Invoke(sizeof(char) * (key.Length + header.Length));
            _samples[key] = sample = new ColumnSample(key, header);
        }

        return _samples.Count <= CsvColumns.MaxColumns ? sample : throw new MalformedMessageException($"The table has over {CsvColumns.MaxColumns} columns.");
    }

    private static string Resolve(TableColumn stated, string[] keys, string[] headers, bool mustExist)
    {
        if (ColumnNames.Find(stated.Key, keys, headers) is { } index)
        {
            return keys[index];
        }

        return mustExist
            ? throw new MalformedMessageException($"The table has no column \"{stated.Key}\", only {string.Join(", ", keys)}.")
            : ColumnNames.Normalize(stated.Key);
    }

    private void ClaimName(TableColumn column)
    {
        if (column.Role >= ColumnRole.Tag && !_storedNames.Add(column.StoredName))
        {
            throw new MalformedMessageException($"Multiple columns map to \"{column.StoredName}\" and would overwrite each other; use distinct names.");
        }
    }

    private List<ColumnSample> Undecided() => [.. Samples.Where(sample => !_columns.ContainsKey(sample.Key))];

    private void InferTime(bool needsName)
    {
        List<ColumnSample[]> found = TimeColumns.Find(Undecided(), needsName);
        if (found.Count > 1)
        {
            string[] choices = [.. found.Select(time => string.Join(',', time.Select(sample => $"{sample.Key}:time")))];
            Question = new TableQuestion(TableRequest.ColumnsParameter, "Several columns could be the time.", choices);
            return;
        }

        _timeKeys.AddRange(found.SelectMany(time => time).Select(sample => sample.Key));
        _timeKeys.ForEach(key => Assign(key, ColumnRole.Time));
    }

    private void InferRoles()
    {
        var inferred = new List<ColumnSample>();
        foreach (ColumnSample sample in Undecided())
        {
            ColumnRole own = sample.InferRole();
            ColumnRole? stored = _request.StoredRole(sample.Key, own);
            Assign(sample.Key, stored ?? own);
            inferred.AddRange(stored is null ? [sample] : []);
        }

        // An occasional remark, such as a logger's "Stopped", must not move its row to another series, unless it tells rows apart.
        foreach (ColumnSample sample in inferred.Where(IsOccasionalTag).Take(MaxTagCandidates))
        {
            Assign(sample.Key, ColumnRole.String);
            if (CountEqualRows() > CountEqualRows(sample))
            {
                Assign(sample.Key, ColumnRole.Tag);
            }
        }

        // A row needs a field. Of events such as "time, door, person", the last column says what happened.
        if (!_columns.Values.Any(column => column.IsField)
            && inferred.OrderBy(sample => !ColumnNames.IsIdentifier(sample.Key)).LastOrDefault(CanBeField) is { } last)
        {
            Assign(last.Key, last.Values.Any(CellValues.HasLeadingZero) ? ColumnRole.String : ColumnRole.Field);
        }

        // If times repeat throughout, the text that tells their rows apart is a tag whatever its name, as in "date, state, cases".
        if (_timeKeys.Count > 0 && _columns.Values.Count(column => column.IsField) > 1 && 2 * CountEqualRows() >= _rowCount)
        {
            ColumnSample? tag = inferred.Where(sample => _columns[sample.Key].IsField && sample.FitsTag && !sample.Values.Any(CellValues.IsNumber))
                .Take(MaxTagCandidates).FirstOrDefault(sample => 2 * sample.DistinctCount <= _rowCount && CountEqualRows(sample) == 0);
            if (tag is not null)
            {
                Assign(tag.Key, ColumnRole.Tag);
            }
        }
    }

    // The role field takes the type from each value: it would store the string "1.50" as a number, and an unsigned column as two types.
    private void KeepDeclaredType(ColumnSample sample)
    {
        if (_columns[sample.Key].TakesNumbers && _request.DeclaredRole(sample.Key) is { } declared)
        {
            Assign(sample.Key, declared);
        }
    }

    private bool IsOccasionalTag(ColumnSample sample) =>
        _columns[sample.Key].Role == ColumnRole.Tag && !ColumnNames.IsIdentifier(sample.Key) && 2 * sample.Cells.Count < _rowCount
        && _request.StoredRole(sample.Key, ColumnRole.String) is null;

    // A device's post without readings must not turn its name into a field for all later posts.
    private bool CanBeField(ColumnSample sample) =>
        (_rowCount > 1 || !ColumnNames.IsIdentifier(sample.Key)) && _request.StoredRole(sample.Key, ColumnRole.Field) is null;

    private void Assign(string key, ColumnRole role) => _columns[key] = new TableColumn(key, role);

    // The rows whose time and tags are those of an earlier row.
    private int CountEqualRows(ColumnSample? furtherTag = null)
    {
        long[] hashes = new long[_rowCount];
        foreach ((int index, ColumnSample sample) in Samples.Index())
        {
            foreach ((int row, TableCell cell) in sample == furtherTag || _columns[sample.Key].Role is ColumnRole.Time or ColumnRole.Tag ? sample.Cells : [])
            {
                hashes[row] ^= (long)System.IO.Hashing.XxHash3.HashToUInt64(cell.Text, index);
            }
        }

        return _rowCount - hashes.Distinct().Count();
    }
}
