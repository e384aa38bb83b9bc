using Tsdb.Query.Parallel;
using Tsdb.Tables.Batches;
using Tsdb.Tables.Scanning;
using Tsdb.Tables.Storage;

namespace Tsdb.Tables.Measurements;

/// <summary>Returns the batches of a piece, which must not depend on the pieces that it has read before. Not thread-safe.</summary>
internal delegate IEnumerable<SeriesRows> PieceReader(IEnumerable<SeriesPart> piece);

/// <summary>Lets the query's workers decode, join and filter the <see cref="SeriesPieces"/> of local series. The batches do not depend on them.</summary>
/// <remarks>
/// A worker copies the batches of its piece up to a size. The statement's thread reads the rest in place, as it does a whole piece that no worker has begun.
/// The statement must keep its read point until the scan ends.
/// </remarks>
/// <param name="request">The request.</param>
/// <param name="columns">What is read.</param>
/// <param name="createReader">Creates a reader, given its cursors and the owner of its buffers.</param>
/// <param name="context">The statement's context.</param>
internal sealed class ParallelScan(
    ScanRequest request, ScanColumns columns, Func<IndexedFields, BatchMemory, PieceReader> createReader, StatementContext context)
{
    private const int SlotsPerThread = 2;
    private const int MinPiecesPerThread = 2; // for less work, waking a thread costs more than it saves
    private const int MinCopiedBytes = 256 << 10;
    private const int MaxCopiedBytes = 4 << 20;

    private volatile int _awaited; // the piece that the statement's thread needs now

    /// <summary>Reads selections that have random access. The caller disposes them.</summary>
    public IEnumerable<SeriesRows> Read(FieldSelection[] selections)
    {
        using var memory = new BatchMemory(context.Budget);
        List<(SourceSeries Series, int Column)> wanted = [];
        var fields = new IndexedFields(selections, columns.Fields.Length, memory, request.IsByColumn ? wanted : null);
        wanted.AddRange(request.IsByColumn ? [] : fields.Series.Select(series => (series, fields.FirstColumnOf(series))));
        wanted.RemoveAll(stored => !request.IsWanted(stored.Series, stored.Column));
        var pieces = new SeriesPieces(fields, wanted, request.Range, memory);
        (int threads, long copiedBytes) = ShareMemory(Math.Clamp(pieces.Count / MinPiecesPerThread, 1, context.Parallelism));
        List<Slot> slots = [];
        try
        {
            while (slots.Count < (threads == 1 ? 1 : threads * SlotsPerThread))
            {
                slots.Add(new Slot(slots.Count == 0 ? fields : fields.Fork(), createReader, context));
            }

            using var work = new OrderedWork<Slot>([.. slots], pieces.Count, Begin, maxWorkers: threads - 1, context.ScheduleWorker);
            for (int piece = 0; piece < pieces.Count; piece++)
            {
                _awaited = piece;
                foreach (SeriesRows rows in work.Take(piece).Finish())
                {
                    yield return rows;
                }
            }
        }
        finally
        {
            slots.ForEach(slot => slot.Dispose());
        }

        void Begin(Slot slot, int piece) => slot.Begin(pieces[piece], piece == _awaited ? 0 : copiedBytes);
    }

    private (int Threads, long CopiedBytes) ShareMemory(int threads)
    {
        long copiedBytes = MinCopiedBytes;
        while (threads > 1 && !CanSpare(copiedBytes))
        {
            threads--;
        }

        while (copiedBytes < MaxCopiedBytes && CanSpare(2 * copiedBytes))
        {
            copiedBytes *= 2;
        }

        return (threads, copiedBytes);

        bool CanSpare(long bytes) =>
            context.Budget.CanSpare(samples: 0, threads * SlotsPerThread * (bytes + ((long)IndexedFields.ChunkBytes * columns.Fields.Length)));
    }

    /// <summary>The reader of one piece at a time, with copies of its first batches. Used by one thread at a time.</summary>
    private sealed class Slot(IndexedFields fields, Func<IndexedFields, BatchMemory, PieceReader> createReader, StatementContext context) : IDisposable
    {
        private const int ColumnBytes = 200; // the objects of a copy

        private readonly BatchMemory _readerMemory = new(context.Budget);
        private readonly BatchMemory _copyMemory = new(context.Budget);
        private readonly List<BatchBuffer> _buffers = []; // one for each batch, which so keeps the types of its columns
        private readonly List<SeriesRows> _copies = [];
        private PieceReader? _read;
        private IEnumerator<SeriesRows>? _rest;

        public void Begin(IEnumerable<SeriesPart> piece, long maxBytes)
        {
            _copies.Clear();
            if (maxBytes > 0 && _copyMemory.HeldBytes > 2 * maxBytes) // each buffer keeps the size of the largest batch that it has had
            {
                _buffers.Clear();
                _copyMemory.Dispose();
            }

            _rest = (_read ??= createReader(fields, _readerMemory))(piece).GetEnumerator();
            for (long bytes = 0; bytes < maxBytes && _rest.MoveNext();)
            {
                bytes += Copy(_rest.Current);
            }
        }

        public IEnumerable<SeriesRows> Finish()
        {
            foreach (SeriesRows rows in _copies)
            {
                yield return rows;
            }

            while (_rest!.MoveNext())
            {
                yield return _rest.Current;
            }
        }

        public void Dispose()
        {
            _rest?.Dispose();
            Array.ForEach(fields.Selections, selection => selection.Dispose());
            _readerMemory.Dispose();
            _copyMemory.Dispose();
        }

        private long Copy(in SeriesRows rows)
        {
            long objectBytes = ColumnBytes * (1L + rows.Rows.Columns.Length);
            if (_buffers.Count == _copies.Count)
            {
                _copyMemory.Take(objectBytes);
                _buffers.Add(new BatchBuffer(rows.Rows.Columns.Length, _copyMemory));
            }

            BatchBuffer copy = _buffers[_copies.Count];
            copy.Clear();
            long bytes = copy.Append(rows.Rows);
            _copies.Add(rows with { Rows = copy.Rows });
            return objectBytes + bytes;
        }
    }
}
