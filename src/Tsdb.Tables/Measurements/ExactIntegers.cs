using Tsdb.Model.Schema;
using Tsdb.Tables.Batches;
using Tsdb.Tables.Fields;
using Tsdb.Tables.Scanning;
using Tsdb.Tables.Storage;

namespace Tsdb.Tables.Measurements;

/// <summary>Finds the exact copies of the wide integers in a selection of floats. The times of each field of a series must ascend. Not thread-safe.</summary>
internal sealed class ExactIntegers(MeasurementTable table, StoredField[] fields, ScanRequest request, StatementContext context) : IDisposable
{
    private readonly (SourceSeries? Series, FieldReader? Reader)[] _current = new (SourceSeries?, FieldReader?)[fields.Max(field => field.Column) + 1];
    private readonly BatchMemory _memory = new(context.Budget);
    private ScanRequest _request = request with { Shortcut = null };
    private FieldSelection[] _selections = [];
    private IFieldSet? _copies;

    /// <summary>Returns the copy, an empty string if a string is in its place, or else null.</summary>
    public FieldValue Find(SourceSeries series, int column, long timeNs)
    {
        _copies ??= Open();
        if (_current[column].Series != series)
        {
            _current[column] = (series, _copies.Has(series, column) ? _copies.Open(series, column) : null);
        }

        if (_current[column].Reader is { } reader && reader.TrySeek(timeNs) && reader.Times.Span[0] == timeNs)
        {
            return reader.Peek(1)[0];
        }

        if (_request.Ends is null)
        {
            return default;
        }

        // The end may have moved since the floats were selected.
        Dispose();
        Array.Clear(_current);
        (_request, _copies) = (_request with { Ends = null }, null);
        return Find(series, column, timeNs);
    }

    public void Dispose()
    {
        Array.ForEach(_selections, selection => selection.Dispose());
        _memory.Dispose();
    }

    private IFieldSet Open()
    {
        using Lock.Scope listing = table.Listing.EnterScope();
        _selections = FieldSelection.Of(table, fields, _request, context);
        if (_selections[0].HasRandomAccess)
        {
            return new IndexedFields(_selections, _current.Length, _memory);
        }

        var held = new HeldFields(_current.Length, _memory);
        held.Load(new ColumnScan(table, fields, context).Read(_request, _selections), _request.Allowance);
        return held;
    }
}
