namespace Tsdb.Model.Records;

/// <summary>Matches the columns and tags of a table with the properties of a record type, which are given by their index.</summary>
internal sealed class RecordColumns
{
    /// <summary>Separates a column's name from a form in which earlier versions of the type stored it.</summary>
    public const string FormSeparator = "::";

    private readonly RecordTable _table;
    private readonly RecordProperty[] _properties;
    private readonly string[] _names; // the columns, followed by the tags
    private readonly int[] _positions; // of each property among the names, or -1
    private readonly int[][] _otherForms; // of each property, the positions of its columns that are named like "room::field"
    private readonly string[] _unused;
    private readonly bool _hasUnusedColumn;
    private readonly bool _isSql;

    public RecordColumns(RecordTable table, RecordProperty[] properties, bool isSql)
    {
        _table = table with { Rows = [] }; // this may be kept for longer than the rows
        _isSql = isSql;
        _properties = properties;
        _names = [.. table.Columns, .. table.Tags.Select(tag => tag.Name)];
        _positions = [.. properties.Select(PositionOf)];
        _otherForms = [.. properties.Select(OtherFormsOf)];
        int[] used = [.. _positions, .. _otherForms.SelectMany(positions => positions)];
        _unused = [.. _names.Where((name, position) => name != RecordProperty.TimeColumn && !used.Contains(position))];
        _hasUnusedColumn = _unused.Any(table.Columns.Contains);
    }

    /// <summary>Returns true if a table has the very list of columns that these were made for.</summary>
    public bool Describe(RecordTable table) => ReferenceEquals(table.Columns, _table.Columns) && table.Tags is [] && _table.Tags is [];

    /// <summary>Returns false if a row has no value for a property that is not nullable.</summary>
    /// <exception cref="TsdbRecordException">The value does not fit.</exception>
    public bool TryRead(object?[] row, int index, out object? value)
    {
        value = _positions[index] < 0 ? null : _properties[index].ValueOf(CellOf(row, index));
        return value is not null || _properties[index].IsNullable;
    }

    public bool HasValue(object?[] row, int index) => CellOf(row, index) is not null;

    /// <summary>Returns true if a row looks like a record from before a property was added.</summary>
    public bool MayPredate(object?[] row, int index) => (_positions[index] >= 0 || !_hasUnusedColumn)
        && Enumerable.Range(0, _properties.Length).Any(other => _properties[other].IsField && _positions[other] < row.Length && HasValue(row, other));

    /// <summary>Returns true if a property has no column, and a name differs only in case or no selected value maps to any property.</summary>
    public bool IsMisnamed(int index) => _positions[index] < 0 && (SimilarName(index) is not null
        || (_properties[index].IsField && _hasUnusedColumn && _table.Columns.All(name => name == RecordProperty.TimeColumn || _unused.Contains(name))));

    public string DescribeAbsence(int index) =>
        $"The result has no column \"{_properties[index].Column}\" for {_properties[index]}, only {string.Join(", ", _names)}. " +
        (SimilarName(index) is { } similar
            ? $"\"{similar}\" differs only in case: rename it with AS, or name it in the property's attribute."
            : "Select it, or name a column with AS.");

    public TsdbRecordException Missing(int index) => _positions[index] < 0
        ? new TsdbRecordException($"{DescribeAbsence(index)} If it is optional, make the property nullable.")
        : _properties[index].Values.Mismatch(null, _properties[index].Column);

    private int PositionOf(RecordProperty property)
    {
        // SQL converts an alias without quotes to lower case, and its times may have any name.
        string[] candidates = _isSql
            ? [property.OwnColumn, property.Name, property.Name.ToLowerInvariant(), property.Column]
            : [property.Column, property.Name, $"{property.Column}{FormSeparator}tag"];
        return Array.IndexOf(_names, candidates.FirstOrDefault(_names.Contains));
    }

    private int[] OtherFormsOf(RecordProperty property) => _isSql ? [] :
    [
        .. Enumerable.Range(0, _table.Columns.Count).Where(position => _names[position].StartsWith(property.Column + FormSeparator, StringComparison.Ordinal)),
    ];

    private string? SimilarName(int index) => _unused.FirstOrDefault(name =>
        name.Equals(_properties[index].Column, StringComparison.OrdinalIgnoreCase) || name.Equals(_properties[index].Name, StringComparison.OrdinalIgnoreCase));

    private object? CellOf(object?[] row, int index)
    {
        object? own = CellAt(row, _positions[index]);
        foreach (int position in _otherForms[index])
        {
            object? other = CellAt(row, position);
            bool isAbsentTag = own is "" && _properties[index].IsTag;
            bool isValue = other is not null && (other is not "" || _names[position].EndsWith($"{FormSeparator}string", StringComparison.Ordinal));
            own = isValue && (isAbsentTag || DictionaryCells.IsBetter(other, own)) ? other : own;
        }

        return own;
    }

    private object? CellAt(object?[] row, int position) => position switch
    {
        < 0 => null,
        _ when _isSql => row[position],
        _ when position < _table.Columns.Count => TsdbTable.CellOf(row[position], _table.Columns, position),
        _ => _table.Tags[position - _table.Columns.Count].Value,
    };
}
