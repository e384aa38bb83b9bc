using Tsdb.Model.Labels;

namespace Tsdb.Model.Records;

/// <summary>Turns the rows of one table into dictionaries, with the values of <see cref="TsdbTable.Rows"/> and the tags of <c>GROUP BY</c>.</summary>
internal sealed class DictionaryCells
{
    private readonly RecordTable _table;
    private readonly bool _isSql;

    /// <exception cref="TsdbRecordException">Two columns have one name.</exception>
    public DictionaryCells(RecordTable table, bool isSql)
    {
        (_table, _isSql) = (table, isSql);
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
            cells.Add(_table.Columns[column], _isSql ? PublicCell(row[column]) : TsdbTable.CellOf(row[column], _table.Columns, column));
        }

        foreach (Label tag in _table.Tags)
        {
            cells.TryAdd(tag.Name, tag.Value is "" ? null : tag.Value);
        }

        return cells;
    }
}
