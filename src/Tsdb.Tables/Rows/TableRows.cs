using Tsdb.Model.Reading;
using Tsdb.Model.Time;
using Tsdb.Query.Parallel;
using Tsdb.Tables.Storage;

namespace Tsdb.Tables.Rows;

/// <summary>Reads the packed rows of a measurement, many series to a batch, with the query's workers. Not thread-safe. Dispose it to release them.</summary>
/// <remarks>Workers decode and filter. How rows are divided into batches does not depend on them, so neither does any result.</remarks>
internal sealed class TableRows(IRowSet rows, RowFields fields, StatementContext context) : IDisposable
{
    private const int PieceRows = 4096; // about
    private const int EstimatedEnds = 512;
    private const int MaxPiecesPerUnit = 8;
    private const int UnitBytes = 1 << 20;
    private const int UnitsPerThread = 2;
    private const int MinUnitsPerThread = 2; // for less work, waking a thread costs more than it saves

    public IReadOnlyList<RowPeriod> Periods => rows.Periods;

    /// <summary>Estimates the times of the first or last rows of a period, as if those of each piece were evenly spaced. No row is beyond them all.</summary>
    public IEnumerable<long> EstimateEnds(RowPeriod period, bool fromEnd)
    {
        foreach ((TimeRange range, int rowCount) in Enumerable.Range(period.FirstPiece, period.PieceCount).Select(rows.Describe))
        {
            long stepNs = (long)(((Int128)range.MaxTimeNs - range.MinTimeNs) / Math.Max(2, rowCount));
            for (int row = 0; row < Math.Min(rowCount, 1 + (EstimatedEnds / period.PieceCount)); row++)
            {
                yield return fromEnd ? range.MaxTimeNs - (row * stepNs) : range.MinTimeNs + (row * stepNs);
            }
        }
    }

    /// <summary>Returns the rows of a period, sorted by tags and time.</summary>
    public IEnumerable<TableBatch> Read(RowPeriod period, RowLayout layout)
    {
        long pieceBytes = (long)PieceRows * sizeof(long) * (1 + layout.Returned.Length + layout.Tested.Length);
        int unitPieces = (int)Math.Clamp(Math.Min(UnitBytes, context.Budget.MaxBytes / 64) / pieceBytes, 1, MaxPiecesPerUnit);
        int unitCount = (period.PieceCount + unitPieces - 1) / unitPieces;
        int threads = ThreadsFor(unitCount, unitBytes: (unitPieces + 4) * pieceBytes);
        RowBuffer[] buffers =
            [.. Enumerable.Range(0, threads == 1 ? 1 : threads * UnitsPerThread).Select(_ => new RowBuffer(rows.OpenReader(), fields, layout, context))];
        var work = new OrderedWork<RowBuffer>(buffers, unitCount, Load, maxWorkers: threads - 1, context.ScheduleWorker);
        try
        {
            int batchRows = context.BatchRowsOf(layout.Returned.Length);
            for (int unit = 0; unit < unitCount; unit++)
            {
                RowBuffer buffer = work.Take(unit);
                context.CountRead(series: 0, (long)buffer.ScannedCount * Math.Max(1, layout.Returned.Length));
                for (int start = 0; start < buffer.Count; start += batchRows)
                {
                    yield return buffer.Slice(start, Math.Min(batchRows, buffer.Count - start));
                }
            }
        }
        finally
        {
            work.Dispose();
            Array.ForEach(buffers, buffer => buffer.Dispose());
        }

        void Load(RowBuffer buffer, int unit) =>
            buffer.Load(period.FirstPiece + (unit * unitPieces), Math.Min(unitPieces, period.PieceCount - (unit * unitPieces)));
    }

    public void Dispose() => rows.Dispose();

    private int ThreadsFor(int unitCount, long unitBytes)
    {
        int threads = Math.Clamp(unitCount / MinUnitsPerThread, 1, context.Parallelism);
        while (threads > 1 && !context.Budget.CanSpare(samples: 0, threads * UnitsPerThread * unitBytes))
        {
            threads--;
        }

        return threads;
    }
}
