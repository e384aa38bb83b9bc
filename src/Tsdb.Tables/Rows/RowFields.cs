using Tsdb.Model.Reading;
using Tsdb.Model.Schema;
using Tsdb.Tables.Fields;
using Tsdb.Tables.Scanning;

namespace Tsdb.Tables.Rows;

/// <summary>Maps the fields of a scan to those of storage. Immutable.</summary>
internal sealed class RowFields
{
    private readonly StoredField?[] _byColumn;
    private readonly Dictionary<RowField, int> _indexes = [];

    /// <param name="fields">The fields of the scan that the measurement has.</param>
    /// <param name="columns">All that the scan reads.</param>
    public RowFields(StoredField[] fields, ScanColumns columns)
    {
        _byColumn = new StoredField?[columns.Fields.Length];
        foreach (StoredField field in fields)
        {
            _byColumn[field.Column] = field;
            _indexes.TryAdd(field.RowField, _indexes.Count);
        }

        foreach (StoredField field in fields.Where(field => field.Entry.Types.Any(type => type is FieldType.Signed64 or FieldType.Unsigned64)))
        {
            _indexes.TryAdd(field.ExactCopies, _indexes.Count);
        }

        MakingRows = Array.FindAll(fields, field => field.Column < columns.RowFieldCount);
    }

    /// <summary>The fields of which a row needs one to exist.</summary>
    public StoredField[] MakingRows { get; }

    /// <summary>Returns null if the measurement lacks a field.</summary>
    public StoredField? this[int column] => _byColumn[column];

    /// <summary>Returns -1 if the query does not have a field.</summary>
    public int IndexOf(RowField field) => _indexes.GetValueOrDefault(field, -1);

    public RowQuery QueryOf(SeriesSelection selection) => new(selection, [.. _indexes.OrderBy(field => field.Value).Select(field => field.Key)])
    {
        Required = [.. _byColumn.Where(field => field is { IsTyped: false, Needed: not null }).Select(field => (IndexOf(field!.RowField), field.Needed!))],
    };
}
