using Tsdb.Import.Csv;
using Tsdb.Import.Tables.Sources;
using Tsdb.Ingest.RemoteWrite;
using Tsdb.Model.Schema;

namespace Tsdb.Import.Tables.Mapping;

/// <summary>Gives each column its role: the stated one, else the saved one, else that in the stored rows, else the one that the first rows suggest.</summary>
internal sealed class ColumnMapping
{
    private readonly TableRequest _request;
    private readonly ColumnKeys _keys;
    private readonly Dictionary<string, TableColumn> _saved;
    private readonly OrderedDictionary<string, ColumnSample> _samples = [];
    private readonly Dictionary<string, TableColumn> _columns = [];
    private readonly HashSet<string> _stated = [];
    private readonly HashSet<string> _storedNames = [];
    private readonly List<string> _timeKeys = [];
    private readonly List<ColumnSample> _inferred = [];
    private readonly HashSet<string> _lateWithoutValue = [];
    private readonly RoleRefiner _roles;
    private (string[]? Names, RowShape? Shape, int[] WithoutValue) _last;

    /// <param name="rows">The first readable rows.</param>
    /// <param name="request">What the user has stated.</param>
    /// <param name="isJson">Whether a row may lack any column, including the time.</param>
    /// <param name="declaredRoleOf">See <see cref="ITableInput.DeclaredRoleOf"/>.</param>
    /// <exception cref="MalformedMessageException">The stated columns do not fit the table.</exception>
    public ColumnMapping(List<TableRow> rows, TableRequest request, bool isJson, Func<string, ColumnRole?> declaredRoleOf)
    {
        _request = request;
        _keys = new ColumnKeys(Saved.Columns);
        _saved = Saved.Columns.Select(column => column.ToColumn()).OfType<TableColumn>()
            .Where(column => column.Role is not (ColumnRole.Time or ColumnRole.Ignore)).ToDictionary(column => column.Key);
        (RowCount, IsJson) = (rows.Count, isJson);
        Collect(rows);
        AssignStated(isJson);
        if (_timeKeys.Count == 0)
        {
            FindTime();
        }

        _roles = new RoleRefiner(_samples.Values, _columns, rows.Count);
        List<ColumnSample> undecided = Undecided();
        _inferred.AddRange(undecided.Where(sample => !TryAssignKnown(sample)));
        bool isOneMoment = isJson && _timeKeys.Count == 0 && !Samples.Any(MayBeUnreadTime);
        _roles.Refine(_inferred, isOneMoment);
        undecided.ForEach(sample => KeepDeclaredType(sample, declaredRoleOf(sample.Header)));
        if (_timeKeys.Count == 0 && rows.Count > 1 && (!isJson || _roles.CountEqualRows() > 0) && !(isOneMoment && Samples.Any(NamesEachRow)))
        {
            Question ??= AskForTime($"No column was recognized as the time.{DescribeUnfitTime()}");
        }

        foreach (TableColumn column in _columns.Values)
        {
            ClaimName(column);
        }
    }

    /// <summary>Set if the time column is ambiguous.</summary>
    public TableQuestion? Question { get; private set; }

    /// <summary>The number of rows in the samples.</summary>
    public int RowCount { get; }

    public bool IsJson { get; }

    /// <summary>Whether the time of a single row was inferred under a name that may also mean one that never changes, such as <c>start_time</c>.</summary>
    public bool HasDoubtfulTime => RowCount == 1 && _timeKeys is [var key] && !_stated.Contains(key) && !ColumnNames.IsReadingTime(key)
        && (ColumnNames.IsOtherTime(key) || (IsJson && ColumnNames.SuggestsTime(key)));

    /// <summary>Whether neither the user nor the table has named the time.</summary>
    public bool HasInferredTime => _timeKeys is [var key, ..] && !_stated.Contains(key) && !_timeKeys.SequenceEqual(Saved.Time);

    /// <summary>Whether the times have no time of day.</summary>
    public bool HasDatesAlone =>
        _timeKeys is [var key] && _samples[key].Shape == TimeShape.Date && !_samples[key].Values.Any(cell => cell.Text.Contains((byte)':'));

    /// <summary>The columns that were seen, in order.</summary>
    public IEnumerable<ColumnSample> Samples => _samples.Values;

    /// <summary>The columns that are joined to the time, in order.</summary>
    public IReadOnlyList<string> TimeKeys => _timeKeys;

    /// <summary>The fields that may still turn out to be tags, because the first rows of a table that is sorted by them have one value.</summary>
    public IEnumerable<string> ConstantTexts =>
        _inferred.Where(sample => _columns[sample.Key].IsField && sample.DistinctCount == 1 && RoleRefiner.IsTagCandidate(sample)).Select(sample => sample.Key);

    private SavedMapping Saved => _request.Stored.Mapping;

    // Release 0.5.0 took any name of a time, and saved no mapping. Such a column is then not among the fields.
    private bool PredatesMappings => Saved.Columns is [] && _request.Stored.Fields.Count > 0;

    private bool IsSavedWithoutTime => Saved is { Columns: [_, ..], Time: [] };

    public TableColumn this[string key] => _columns[key];

    public bool IsStated(string key) => _stated.Contains(key);

    /// <summary>Returns the roles of a row's cells. A column that the first rows lack gets its role from its first value.</summary>
    /// <exception cref="MalformedMessageException">There are too many columns, or two have one name.</exception>
    public RowShape ShapeOf(TableRow row)
    {
        if (_last.Names != row.Names || HasFirstValue(row))
        {
            string[] keys = _keys.Of(row.Names);
            foreach ((int index, string key) in keys.Index().Where(key => !_samples.ContainsKey(key.Item) || _lateWithoutValue.Contains(key.Item)))
            {
                AssignLate(SampleOf(key, row, index), row.Cells[index]);
            }

            int[] withoutValue = [.. keys.Index().Where(key => _lateWithoutValue.Contains(key.Item)).Select(key => key.Index)];
            _last = (row.Names, new RowShape([.. keys.Select(key => _columns[key])], _timeKeys, _request.Stored.Tags), withoutValue);
        }

        return _last.Shape!;
    }

    /// <summary>Returns a question whose choices are the possible times, other than the present one.</summary>
    public TableQuestion AskForTime(string message) => new(
        TableRequest.ColumnsParameter,
        message,
        [.. TimeColumns.FindPossible([.. Samples]).Where(time => !_timeKeys.Contains(time[0].Key)).Select(TimeColumns.ToChoice)]);

    /// <inheritdoc cref="RoleRefiner.TellsRowsApart"/>
    public bool TellsRowsApart(ColumnSample sample) => _roles.TellsRowsApart(sample);

    /// <summary>Returns the columns as the table is to remember them. One that is empty or ignored decides nothing, nor does a declared type.</summary>
    public IEnumerable<SavedColumn> ToSaved()
    {
        // The rows of 0.5.0 may have their time in a column that is null here. A mapping would end the rule by which that column is found.
        if (PredatesMappings && _timeKeys.Count == 0 && _stated.Count == 0 && Samples.Any(sample => !sample.Values.Any() && IsTimeOfEarlierRelease(sample)))
        {
            return [];
        }

        // A new column does not become the time of a table that has rows without one. So neither may a new column that is null at first.
        return Samples.Select(ToSaved).Where(column => column.Role is not null || !IsSavedWithoutTime || !ColumnNames.SuggestsTime(column.Key)
            || Array.Exists(Saved.Columns, saved => saved.Key == column.Key));
    }

    /// <summary>Returns true if neither the user, the table nor a value has given a column its role.</summary>
    public bool IsUndecided(ColumnSample sample) => ToSaved(sample).Role is null;

    public IEnumerable<string> Notes()
    {
        IEnumerable<string> unfit =
            from sample in _inferred
            where ColumnNames.IsOrigin(sample.Key) && !sample.FitsTag
            select $"{sample.Key} is a field, because a value is too long for a tag, has a line break, or ends with a backslash.";
        return [.. _keys.Notes, .. unfit];
    }

    /// <summary>The value of the parameter that states these roles.</summary>
    public override string ToString() => string.Join(',', _timeKeys.Union(_samples.Keys).Select(key => _columns[key]));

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

    // A period such as 2024-Q1 must be asked about, and not become a tag of rows with the present time.
    private static bool MayBeUnreadTime(ColumnSample sample) => !sample.IsConstant
        && (sample.Shape != TimeShape.None || ColumnNames.SuggestsTime(sample.Key) || sample.Values.All(CellValues.IsPeriod));

    private SavedColumn ToSaved(ColumnSample sample)
    {
        TableColumn column = _columns[sample.Key];
        bool isIgnored = column.Role == ColumnRole.Ignore;
        bool isChosen = (_stated.Contains(sample.Key) && !isIgnored) || column.Role == ColumnRole.Time;
        TableColumn? known = isChosen ? column : _saved.GetValueOrDefault(sample.Key);
        TableColumn inferred = column.TakesNumbers ? column with { Role = ColumnRole.Field } : column;
        TableColumn? decided = known ?? (sample.Values.Any() && !isIgnored ? inferred : null);
        return new SavedColumn(_keys.SourceOf(sample.Key), sample.Key, decided?.RoleName, column.Name);
    }

    private bool HasFirstValue(TableRow row)
    {
        foreach (int index in _last.WithoutValue)
        {
            if (!CellValues.IsMissing(row.Cells[index]))
            {
                return true;
            }
        }

        return false;
    }

    // The role is provisional until the column has a value.
    private void AssignLate(ColumnSample sample, TableCell cell)
    {
        bool isProvisional = _lateWithoutValue.Remove(sample.Key);
        if (!isProvisional && _columns.ContainsKey(sample.Key))
        {
            return;
        }

        sample.Cells[0] = cell;
        TryAssignKnown(sample);
        sample.Cells.Clear();
        if (!isProvisional)
        {
            ClaimName(_columns[sample.Key]);
        }

        if (CellValues.IsMissing(cell))
        {
            _lateWithoutValue.Add(sample.Key);
        }
    }

    // The table has met the column, or the object around it, only as null.
    private bool WasNull(ColumnSample sample) => Array.Exists(
        Saved.Columns, saved => saved.Role is null && (saved.Key == sample.Key || sample.Header.StartsWith($"{saved.Source}.", StringComparison.Ordinal)));

    private bool IsTimeOfEarlierRelease(ColumnSample sample) => ColumnNames.SuggestsTime(sample.Key) && !_request.Stored.Fields.Contains(sample.Key);

    private string DescribeUnfitTime() => Samples.FirstOrDefault(sample => sample.Shape == TimeShape.Clock || sample.HasSeasons) switch
    {
        null => "",
        { Shape: TimeShape.Clock } clock => $" {clock.Key} has times of day, which need a column with the date.",
        var seasons => $" {seasons.Key} may have seasons of two years, not months.",
    };

    private bool NamesEachRow(ColumnSample sample) =>
        RoleRefiner.IsTagCandidate(sample) && _columns.Values.Count(column => column.IsField) > 1 && _roles.CountEqualRows(sample) == 0;

    private void Collect(List<TableRow> rows)
    {
        string[] keys = [];
        foreach ((int index, TableRow row) in rows.Index())
        {
            keys = index > 0 && rows[index - 1].Names == row.Names ? keys : _keys.Of(row.Names);
            for (int i = 0; i < keys.Length; i++)
            {
                ColumnSample sample = SampleOf(keys[i], row, i);
                if (row.Cells[i].Text.Length > 0)
                {
                    sample.Cells[index] = row.Cells[i];
                }
            }
        }
    }

    private ColumnSample SampleOf(string key, TableRow row, int index)
    {
        if (!_samples.TryGetValue(key, out ColumnSample? sample))
        {
            _request.Import.ReserveMemory?.Invoke(sizeof(char) * (key.Length + row.Names[index].Length));
            _samples[key] = sample = new ColumnSample(key, row.Names[index]) { IsOfEnvelope = index >= row.Cells.Length - row.EnvelopeCells };
        }

        return _samples.Count <= CsvColumns.MaxColumns ? sample : throw new MalformedMessageException($"The table has over {CsvColumns.MaxColumns} columns.");
    }

    private void AssignStated(bool isJson)
    {
        string[] keys = [.. _samples.Keys];
        string[] headers = [.. Samples.Select(sample => sample.Header)];
        foreach (TableColumn stated in _request.Columns)
        {
            string key = Resolve(stated, keys, headers, mustExist: !isJson || stated.Role == ColumnRole.Time);
            _columns[key] = stated with { Key = key, Name = stated.Role == ColumnRole.Time ? null : stated.Name ?? _saved.GetValueOrDefault(key)?.Name };
            _stated.Add(key);
            _timeKeys.Remove(key);
            _timeKeys.AddRange(stated.Role == ColumnRole.Time ? [key] : []);
        }
    }

    private void ClaimName(TableColumn column)
    {
        if (column.Role >= ColumnRole.Tag && !_storedNames.Add(column.StoredName))
        {
            throw new MalformedMessageException($"Multiple columns map to \"{column.StoredName}\" and would overwrite each other; use distinct names.");
        }
    }

    private List<ColumnSample> Undecided() => [.. Samples.Where(sample => !_columns.ContainsKey(sample.Key))];

    private void FindTime()
    {
        List<ColumnSample> columns = Undecided();
        List<ColumnSample> candidates = columns.FindAll(sample => !_saved.ContainsKey(sample.Key) && sample.Values.Any());
        List<ColumnSample[]> found = Saved.Time is [_, ..] && Saved.Time.All(key => columns.Exists(sample => sample.Key == key))
            ? [CompleteSavedTime(candidates)]
            : InferTime(candidates);
        if (found.Count > 1)
        {
            Question = new TableQuestion(TableRequest.ColumnsParameter, "Several columns could be the time.", [.. found.Select(TimeColumns.ToChoice)]);
            return;
        }

        _timeKeys.AddRange(found.SelectMany(time => time).Select(sample => sample.Key));
        _timeKeys.ForEach(key => _columns[key] = new TableColumn(key, ColumnRole.Time));
    }

    // After {"date": "2025-06-15", "time": null}, the first time of day joins the date.
    private ColumnSample[] CompleteSavedTime(List<ColumnSample> candidates)
    {
        ColumnSample[] saved = Array.ConvertAll(Saved.Time, key => _samples[key]);
        List<ColumnSample> parts = candidates.FindAll(sample => saved.Contains(sample) || WasNull(sample));
        return parts.Count > saved.Length && InferTime(parts) is [var time] && time.Take(saved.Length).SequenceEqual(saved) ? time : saved;
    }

    private List<ColumnSample[]> InferTime(List<ColumnSample> columns)
    {
        bool hasZone = _request.Import.Csv.Zone is not null;
        List<ColumnSample[]> found = TimeColumns.Find(columns, needsName: IsJson, IsNamed, hasZone);
        bool hasReading = Samples.Count(sample => !ColumnNames.IsIdentifier(sample.Key)) > 1;
        if (found.Count > 0 || !hasReading)
        {
            return found;
        }

        columns = columns.FindAll(sample => !_request.Stored.Fields.Contains(sample.Key) && (!IsSavedWithoutTime || WasNull(sample)));
        found = TimeColumns.Find(columns, needsName: IsJson, sample => ColumnNames.IsEventTime(sample.Key, sample.Header), hasZone);
        return found.Count > 0 ? found : TimeColumns.FindOthers(columns.Where(IsOnlyTime));

        bool IsNamed(ColumnSample sample) => ColumnNames.IsReadingTime(sample.Key) || (PredatesMappings && IsTimeOfEarlierRelease(sample));

        // A post may tell when its device started, and a list of devices when each did.
        bool IsOnlyTime(ColumnSample sample)
        {
            bool isFirst = sample == Samples.First();
            return RowCount == 1 ? isFirst && !IsJson : !sample.IsConstant && (isFirst || !IsJson);
        }
    }

    // Assigns the role that the column's own values suggest, and returns false, if the table does not know the column.
    private bool TryAssignKnown(ColumnSample sample)
    {
        if (_saved.TryGetValue(sample.Key, out TableColumn? saved))
        {
            _columns[sample.Key] = saved with { Role = RoleForValues(sample, saved) };
            return true;
        }

        ColumnRole own = sample.InferRole();
        if (!_request.InfersTags && (own == ColumnRole.Tag || ColumnNames.IsIdentifier(sample.Key) || ColumnNames.IsAddress(sample.Key)))
        {
            own = sample.Values.All(cell => cell.Kind == CellKind.Number) ? ColumnRole.Field : ColumnRole.String; // "28E5" is no number
        }

        ColumnRole? stored = _request.Stored.RoleOf(sample.Key, own);
        _columns[sample.Key] = new TableColumn(sample.Key, RoleForValues(sample, new TableColumn(sample.Key, stored ?? own)));
        return stored is not null;
    }

    // The role field would drop ratings as placeholders. As strings, numbers would be NULL in SQL beside those that the field has.
    private ColumnRole RoleForValues(ColumnSample sample, TableColumn column)
    {
        bool hasNumbers = _request.Stored.Fields[column.StoredName].Any(type => type is not (FieldType.Text or FieldType.Bool));
        return column.Role switch
        {
            ColumnRole.Field when !hasNumbers && sample.HasRatings => ColumnRole.String,
            ColumnRole.String when hasNumbers && IsNumeric() && !sample.Values.Any(CellValues.HasLeadingZero) => ColumnRole.Field,
            _ => column.Role,
        };

        // The saved role of a code or a version may be the user's correction of those numbers.
        bool IsNumeric() => sample.InferRole() == ColumnRole.Field || (!_saved.ContainsKey(sample.Key) && sample.Values.All(CellValues.IsNumber));
    }

    // The role field takes the type from each value: it would store the string "1.50" as a number, and an unsigned column as two types.
    private void KeepDeclaredType(ColumnSample sample, ColumnRole? declaredRole)
    {
        TableColumn column = _columns[sample.Key];
        if (column.TakesNumbers && _saved.GetValueOrDefault(sample.Key) is null or { Role: ColumnRole.Field }
            && declaredRole is { } declared && !_request.Stored.HasOtherType(column.StoredName, declared))
        {
            _columns[sample.Key] = column with { Role = declared };
        }
    }
}
