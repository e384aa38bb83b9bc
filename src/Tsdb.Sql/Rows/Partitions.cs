using Tsdb.Query.Parallel;
using Tsdb.Sql.Types;
using Tsdb.Tables.Batches;
using Tsdb.Tables.Storage;

namespace Tsdb.Sql.Rows;

/// <summary>Divides rows by the hash of their keys among partitions, which the query's workers fill. Used by the query's thread.</summary>
/// <remarks>
/// Each partition gets its rows in their order, and in the same batches with any number of workers. Three rounds of rows are in flight: the query's thread
/// copies one, while the workers split the one before, and add the oldest to the partitions. See docs/decisions/0156-partitions.md.
/// </remarks>
/// <typeparam name="T">The state of one partition.</typeparam>
/// <param name="columnCount">The number of columns of the rows.</param>
/// <param name="keyColumns">Those of the key.</param>
/// <param name="create">Creates a partition, before its first rows. Called on any thread.</param>
/// <param name="context">The statement's context.</param>
internal sealed class Partitions<T>(int columnCount, int[] keyColumns, Func<T> create, StatementContext context) : IDisposable
    where T : class, IPartition
{
    private const int ChunksPerRound = 4;
    private const long MaxChunkBytes = 2 << 20;
    private const int ChunksPerBudget = 512;

    private readonly BatchMemory _memory = new(context.Budget);
    private readonly (T State, Picker Picker)?[] _partitions = new (T, Picker)?[HashedRows.PartitionCount];
    private readonly Stack<HashedRows> _spare = [];
    private readonly long _chunkBytes = Math.Min(MaxChunkBytes, context.Budget.MaxBytes / ChunksPerBudget);
    private List<HashedRows> _copying = [];
    private List<HashedRows> _splitting = [];
    private List<HashedRows> _adding = [];
    private OrderedWork<object?>? _work;

    private int PieceCount => _splitting.Count + (_adding.Count > 0 ? HashedRows.PartitionCount : 0);

    /// <summary>Takes a copy of the next rows.</summary>
    public void Add(in RowBatch batch)
    {
        if (_copying is not [.., var last] || last.Count >= Partitioning.MinRows(context) || last.SizeBytes >= _chunkBytes)
        {
            if (_copying.Count == ChunksPerRound)
            {
                BeginRound();
            }

            _copying.Add(_spare.TryPop(out HashedRows? spare) ? spare : new HashedRows(columnCount, keyColumns, _memory));
        }

        _copying[^1].Append(batch);
    }

    /// <summary>Returns the partitions that have rows, each once a worker has completed it. A partition is disposed when the next is taken.</summary>
    public IEnumerable<T> Finish(Action<T> complete)
    {
        BeginRound();
        BeginRound();
        EndRound();
        _memory.Dispose();
        T[] states = [.. _partitions.Select(partition => partition?.State).OfType<T>()];
        _work = Start(states.Length, ahead: context.Parallelism + 1, piece => complete(states[piece]));
        for (int piece = 0; piece < states.Length; piece++)
        {
            _work.Take(piece);
            yield return states[piece];
            states[piece].Dispose();
        }
    }

    public void Dispose()
    {
        _work?.Dispose();
        Array.ForEach(_partitions, partition => partition?.State.Dispose());
        _memory.Dispose();
    }

    private OrderedWork<object?> Start(int pieceCount, int ahead, Action<int> compute)
    {
        var work = new OrderedWork<object?>(new object?[ahead], pieceCount, (_, piece) => compute(piece), context.Parallelism - 1, context.ScheduleWorker);
        work.Start();
        return work;
    }

    private void BeginRound()
    {
        EndRound();
        foreach (HashedRows chunk in _adding)
        {
            chunk.Clear();
            _spare.Push(chunk);
        }

        (_copying, _splitting, _adding) = ([], _copying, _splitting);
        _work = Start(PieceCount, ahead: Math.Max(1, PieceCount), Compute);
    }

    private void EndRound()
    {
        for (int piece = 0; piece < PieceCount; piece++)
        {
            _work!.Take(piece);
        }

        _work?.Dispose();
    }

    private void Compute(int piece)
    {
        context.Budget.ThrowIfStopped();
        if (piece < _splitting.Count)
        {
            _splitting[piece].Split();
        }
        else
        {
            _adding.ForEach(chunk => AddTo(piece - _splitting.Count, chunk));
        }
    }

    private void AddTo(int partition, HashedRows chunk)
    {
        int batchRows = context.BatchRowsOf(columnCount);
        for (ReadOnlySpan<int> rest = chunk.RowsOf(partition); !rest.IsEmpty; rest = rest[Math.Min(rest.Length, batchRows)..])
        {
            ReadOnlySpan<int> rows = rest[..Math.Min(rest.Length, batchRows)];
            (T state, Picker picker) = _partitions[partition] ??= (create(), new Picker(_memory));
            bool areAdjacent = rows[^1] - rows[0] == rows.Length - 1;
            state.Add(areAdjacent ? chunk.Rows.Slice(rows[0], rows.Length) : picker.Pick(chunk.Rows, rows));
        }
    }
}
