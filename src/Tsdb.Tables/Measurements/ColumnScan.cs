using Tsdb.Model.Reading;
using Tsdb.Model.Time;
using Tsdb.Tables.Batches;
using Tsdb.Tables.Fields;
using Tsdb.Tables.Scanning;
using Tsdb.Tables.Storage;

namespace Tsdb.Tables.Measurements;

/// <summary>Reads fields without joining them: one stored series after another, without its nulls. That streams from any source.</summary>
internal sealed class ColumnScan(MeasurementTable table, StoredField[] fields, StatementContext context)
{
    private readonly int _maxRows = context.BatchRowsOf(columnCount: 1);

    /// <param name="request">The request.</param>
    /// <param name="selections">Its selections, if they exist already.</param>
    public IEnumerable<SeriesRows> Read(ScanRequest request, FieldSelection[]? selections = null)
    {
        selections ??= FieldSelection.Of(table, fields, request, context);
        return request.Ends is { } ends ? ReadEnds(request, selections, ends) : ReadAll(request, selections);
    }

    /// <summary>Returns a reader of pieces for one thread.</summary>
    public PieceReader CreateReader(IndexedFields indexed, BatchMemory memory)
    {
        var picker = new RowPicker(columnCount: 1, memory);
        return ReadPiece;

        IEnumerable<SeriesRows> ReadPiece(IEnumerable<SeriesPart> piece)
        {
            foreach ((SourceSeries series, int column, TimeRange range) in piece)
            {
                FieldReader reader = indexed.Open(series, column, range);
                while (TryRead(reader, picker, out Batch values))
                {
                    yield return new SeriesRows(series, values, column);
                }
            }
        }
    }

    private IEnumerable<SeriesRows> ReadAll(ScanRequest request, FieldSelection[] selections)
    {
        using var memory = new BatchMemory(context.Budget);
        var picker = new RowPicker(columnCount: 1, memory);
        foreach ((SourceSeries series, int column, StoredReader reader) in selections.SelectMany(selection => selection.ReadInOrder()))
        {
            while (request.IsWanted(series, column) && TryRead(reader, picker, out Batch values))
            {
                yield return new SeriesRows(series, values, column);
            }
        }
    }

    // Storage also counts the samples that are null. A series whose end had too few values is read again in full.
    private IEnumerable<SeriesRows> ReadEnds(ScanRequest request, FieldSelection[] selections, SampleEnds ends)
    {
        using var memory = new BatchMemory(context.Budget);
        (var picker, var kept) = (new RowPicker(columnCount: 1, memory), new EndBuffer(ends, memory));
        HashSet<(SourceSeries, int)> incomplete = [];
        foreach ((SourceSeries series, int column, StoredReader reader) in selections.SelectMany(selection => selection.ReadInOrder()))
        {
            kept.Clear();
            while (kept.WantsMore && TryRead(reader, picker, out Batch values))
            {
                kept.Add(values);
                request.Allowance?.Require(kept.SizeBytes);
            }

            if (request.Ends is not null && !kept.IsFull && reader.SampleCount >= ends.Count)
            {
                incomplete.Add((series, column));
            }
            else if (kept.Finish() is { Count: > 0 } values)
            {
                yield return new SeriesRows(series, values, column);
            }
        }

        if (incomplete.Count > 0)
        {
            ScanRequest again = request with { Ends = null, IsWanted = (series, column) => incomplete.Contains((series, column)) };
            StoredField[] affected = [.. fields.IntersectBy(incomplete.Select(stored => stored.Item2), field => field.Column)];
            foreach (SeriesRows values in ReadEnds(again, FieldSelection.Of(table, affected, again, context), ends))
            {
                yield return values;
            }
        }
    }

    private bool TryRead(FieldReader reader, RowPicker picker, out Batch values)
    {
        values = default;
        while (values.Count == 0 && reader.TrySeek(long.MinValue))
        {
            context.Budget.ThrowIfStopped();
            int count = Math.Min(reader.Times.Length, _maxRows);
            values = picker.WithoutNulls(new Batch(reader.Times[..count], [reader.Peek(count)]));
            reader.Take(count);
        }

        return values.Count > 0;
    }
}
