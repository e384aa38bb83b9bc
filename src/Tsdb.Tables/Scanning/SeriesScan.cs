using Tsdb.Tables.Batches;
using Tsdb.Tables.Storage;

namespace Tsdb.Tables.Scanning;

/// <summary>At least one row of a series, in ascending time.</summary>
/// <param name="Series">The series, which has the tags.</param>
/// <param name="Rows">The times and the fields.</param>
/// <param name="Column">The index of the only field, if the request is by column; otherwise 0.</param>
internal readonly record struct SeriesRows(SourceSeries Series, Batch Rows, int Column = 0);

/// <summary>Reads some fields of a table by series, any number of times. The batches of different series may alternate. Not thread-safe.</summary>
internal abstract class SeriesScan(Table table, ScanColumns columns, StatementContext context)
{
    public Table Table => table;

    public ScanColumns Columns => columns;

    protected StatementContext Context => context;

    public IEnumerable<SeriesRows> Read(ScanRequest request) => request.IsByColumn ? ReadColumns(request) : ReadRows(request);

    /// <summary>Returns true if the <see cref="ScanRequest.Ends"/> of a request are supported.</summary>
    public abstract bool ReadsEnds(ScanRequest request);

    /// <summary>Returns bounds of the times of the returned fields, at the start or the end of a range, without regard to the condition.</summary>
    /// <param name="request">The range and the series.</param>
    /// <param name="fromEnd">True for the end.</param>
    /// <param name="isEstimate">True to look at one field only.</param>
    public abstract IEnumerable<(SourceSeries Series, int Column, long TimeNs)> FindBounds(ScanRequest request, bool fromEnd, bool isEstimate);

    /// <summary>Like <see cref="FindBounds"/>, without the series. A bound may stand for many of them, and be farther from their rows.</summary>
    public virtual IEnumerable<long> FindStarts(ScanRequest request, bool fromEnd, bool isEstimate) =>
        FindBounds(request, fromEnd, isEstimate).Select(bound => bound.TimeNs);

    protected abstract IEnumerable<SeriesRows> ReadRows(ScanRequest request);

    protected virtual IEnumerable<SeriesRows> ReadColumns(ScanRequest request)
    {
        using var memory = new BatchMemory(context.Budget);
        var picker = new RowPicker(columnCount: 1, memory);
        foreach ((SourceSeries series, Batch rows, _) in ReadRows(request with { Shortcut = null }))
        {
            for (int column = 0; column < rows.Columns.Length; column++)
            {
                if (request.IsWanted(series, column) && picker.WithoutNulls(rows with { Columns = [rows.Columns[column]] }) is { Count: > 0 } points)
                {
                    yield return new SeriesRows(series, points, column);
                }
            }
        }
    }
}
