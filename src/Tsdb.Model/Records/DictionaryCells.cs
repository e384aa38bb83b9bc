using Tsdb.Model.Labels;

namespace Tsdb.Model.Records;

/// <summary>Turns the rows of one table into dictionaries, with the values of <see cref="TsdbTable.Rows"/> and the tags of <c>GROUP BY</c>.</summary>
internal sealed class DictionaryCells
{
    /// <summary>The casts after a column's name, as in <c>state::string</c>, that make it a form of the key <c>state</c>. Earlier ones are preferred.</summary>
    public static readonly string[] Forms = ["field", "float", "integer", "unsigned", "boolean", "string"];

    private const double MaxExactInteger = 1L << 53;

    private readonly RecordTable _table;
    private readonly string[] _keys; // of each column
    private readonly bool _isSql;

    /// <exception cref="TsdbRecordException">Two columns have one name.</exception>
    public DictionaryCells(RecordTable table, bool isSql)
    {
        (_table, _isSql) = (table, isSql);
        _keys = [.. table.Columns.Select(name => isSql ? name : KeyOf(name))];
        if (table.Columns.CountBy(name => name).FirstOrDefault(name => name.Value > 1).Key is { } repeated)
        {
            throw new TsdbRecordException($"The result has several columns named \"{repeated}\", but a dictionary has one value per key. Rename them with AS.");
        }
    }

    public static bool CanBeReadAs(Type type) => type == typeof(Dictionary<string, object?>) || type == typeof(IDictionary<string, object?>)
        || type == typeof(IReadOnlyDictionary<string, object?>);

    /// <summary>Returns a cell of an SQL result as a caller sees it.</summary>
    public static object? PublicCell(object? cell) => cell switch
    {
        TimeCell time => time.Value,
        Dictionary<string, object?> members => members.ToDictionary(member => member.Key, member => PublicCell(member.Value)),
        _ => cell,
    };

    public Dictionary<string, object?> Of(object?[] row)
    {
        var cells = new Dictionary<string, object?>(row.Length + _table.Tags.Count);
        for (int column = 0; column < row.Length; column++)
        {
            object? cell = _isSql ? PublicCell(row[column]) : TsdbTable.CellOf(row[column], _table.Columns, column);
            if (!cells.TryAdd(_keys[column], cell) && IsBetter(cell, cells[_keys[column]]))
            {
                cells[_keys[column]] = cell;
            }
        }

        foreach (Label tag in _table.Tags)
        {
            cells.TryAdd(tag.Name, tag.Value is "" ? null : tag.Value);
        }

        return cells;
    }

    private static string KeyOf(string column)
    {
        int at = column.LastIndexOf(RecordColumns.FormSeparator, StringComparison.Ordinal);
        return at > 0 && Forms.Contains(column[(at + RecordColumns.FormSeparator.Length)..]) ? column[..at] : column;
    }

    /// <summary>Returns true if a later form of a value is more exact than an earlier one.</summary>
    /// <remarks>A number is in the column of each numeric type. As an integer it lacks its fraction, and as a float a wide integer is rounded.</remarks>
    public static bool IsBetter(object? cell, object? earlier) => (cell, earlier) switch
    {
        (_, null) => true,
        (long exact, double rounded) => Math.Abs(rounded) >= MaxExactInteger && exact == rounded,
        (ulong exact, double rounded) => rounded >= MaxExactInteger && exact == rounded,
        (ulong exact, long) => exact > long.MaxValue,
        _ => false,
    };
}
