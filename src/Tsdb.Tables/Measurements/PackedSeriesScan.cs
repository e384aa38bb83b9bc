using Tsdb.Model.Reading;
using Tsdb.Tables.Batches;
using Tsdb.Tables.Rows;
using Tsdb.Tables.Scanning;
using Tsdb.Tables.Storage;

namespace Tsdb.Tables.Measurements;

/// <summary>Cuts packed rows into the batches of their series. That costs per tag set, where the stored series cost per tag set and field.</summary>
/// <param name="table">The table.</param>
/// <param name="columns">What is read. If the request is by column, it has no condition.</param>
/// <param name="request">The request.</param>
/// <param name="context">The statement's context.</param>
internal sealed class PackedSeriesScan(MeasurementTable table, ScanColumns columns, ScanRequest request, StatementContext context)
{
    private readonly int[] _decoded = [.. Enumerable.Range(0, columns.ReturnedCount).Union(columns.Condition?.Inputs ?? [])];

    public IEnumerable<SeriesRows> Read(TableRows rows, RowPeriod period)
    {
        using var memory = new BatchMemory(context.Budget);
        var picker = new RowPicker(request.IsByColumn ? 1 : columns.ReturnedCount, memory);
        RowTest? test = columns.Condition?.CreateTest(memory);
        var values = new ColumnVector[request.IsByColumn ? 1 : columns.Fields.Length];
        foreach (TableBatch batch in rows.Read(period, Layout()))
        {
            context.Budget.ThrowIfStopped();
            for (int start = 0, count; start < batch.Count; start += count)
            {
                count = CountRun(batch.Columns[^1].Bits[start..]);
                if (table.SeriesOf(batch.Columns[^1].TextAt(start)) is not { } series)
                {
                    continue;
                }

                ReadOnlyMemory<long> times = batch.Columns[^2].Slice(start, count).Memory;
                for (int column = 0; column < (request.IsByColumn ? _decoded.Length : 1); column++)
                {
                    Batch picked = request.IsByColumn ? PickValues(series, batch, column, start, times) : PickRows(series, batch, start, times);
                    if (picked.Count > 0)
                    {
                        yield return new SeriesRows(series, KeepEnds(picked), column);
                    }
                }
            }
        }

        Batch PickValues(SourceSeries series, TableBatch batch, int column, int start, ReadOnlyMemory<long> times)
        {
            values[0] = batch.Columns[column].Slice(start, times.Length);
            return request.IsWanted(series, column) ? picker.WithoutNulls(new Batch(times, values)) : default;
        }

        Batch PickRows(SourceSeries series, TableBatch batch, int start, ReadOnlyMemory<long> times)
        {
            for (int i = 0; i < _decoded.Length; i++)
            {
                values[_decoded[i]] = batch.Columns[i].Slice(start, times.Length);
            }

            var all = new Batch(times, values);
            picker.SelectAll(all.Count);
            return IsWanted(series) && (test is null || picker.SelectTrue(test(series, all))) ? picker.Pick(all) : default;
        }
    }

    private static int CountRun(ReadOnlySpan<long> codes) => codes.IndexOfAnyExcept(codes[0]) is >= 0 and int count ? count : codes.Length;

    // The fields, the time, and the tags. A condition may read any tag.
    private RowLayout Layout()
    {
        string[]? labels = table.Includes is null && columns.Condition is null ? request.Tags?.Select(table.LabelOf).ToArray() : null;
        return new RowLayout([.. _decoded.Select(field => new RowInput.Field(field)), new RowInput.Time(), new RowInput.TagSet(labels)]);
    }

    private bool IsWanted(SourceSeries series)
    {
        for (int column = 0; column < columns.RowFieldCount; column++)
        {
            if (request.IsWanted(series, column))
            {
                return true;
            }
        }

        return false;
    }

    private Batch KeepEnds(in Batch rows) =>
        request.Ends is { } ends && ends.Count < rows.Count ? rows.Slice(ends.FromEnd ? rows.Count - ends.Count : 0, ends.Count) : rows;
}
