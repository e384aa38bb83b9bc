using System.Runtime.ExceptionServices;

namespace Tsdb.Query.Parallel;

/// <summary>Computes numbered pieces of work ahead of the query's thread, which takes them in order and computes those that no worker has begun.</summary>
/// <remarks>So results and errors do not depend on the number of workers, and a busy server runs the query on one thread.</remarks>
/// <typeparam name="T">Holds the result of one piece.</typeparam>
/// <param name="slots">The results that may wait to be taken, including the current one.</param>
/// <param name="pieceCount">The number of pieces.</param>
/// <param name="compute">Fills a slot with a piece.</param>
/// <param name="maxWorkers">The most workers beside the query's thread.</param>
/// <param name="scheduleWorker">Runs a worker on another thread: late, or never.</param>
internal sealed class OrderedWork<T>(T[] slots, int pieceCount, Action<T, int> compute, int maxWorkers, Action<IThreadPoolWorkItem> scheduleWorker)
    : IThreadPoolWorkItem, IDisposable
{
    private readonly object _gate = new(); // guards the ring and its slots; pulsed when a piece is ready or a worker exits
    private readonly PieceRing<Slot> _ring = new(Array.ConvertAll(slots, result => new Slot(result)), pieceCount);

    /// <summary>Schedules workers at once, for a caller that has other work before it takes the first piece.</summary>
    public void Start()
    {
        lock (_gate)
        {
            ScheduleWorkers(keptPieces: 0);
        }
    }

    /// <summary>Returns the next piece, and recycles the previous one. Query thread only.</summary>
    public T Take(int piece)
    {
        while (ClaimUnlessReady(piece) is { } claimed)
        {
            Compute(claimed);
        }

        _ring[piece].Failure?.Throw();
        return _ring[piece].Result;
    }

    /// <summary>The worker loop: computes pieces until none can be claimed.</summary>
    public void Execute()
    {
        lock (_gate)
        {
            if (!_ring.TryJoin())
            {
                return;
            }
        }

        while (ClaimOrLeave() is { } claimed)
        {
            Compute(claimed);
        }
    }

    /// <summary>Waits for the workers to stop.</summary>
    public void Dispose()
    {
        lock (_gate)
        {
            while (!_ring.End())
            {
                Monitor.Wait(_gate);
            }
        }
    }

    private int? ClaimUnlessReady(int piece)
    {
        lock (_gate)
        {
            _ring.ReleaseUpTo(piece);

            // The query's thread claims the next piece itself, so a worker is useful only if another is free.
            ScheduleWorkers(keptPieces: _ring.IsClaimed(piece) ? 0 : 1);
            while (_ring[piece].Ready != piece)
            {
                if (_ring.TryClaim(out int claimed))
                {
                    return claimed;
                }

                Monitor.Wait(_gate);
            }

            return null;
        }
    }

    private void ScheduleWorkers(int keptPieces)
    {
        while (_ring.Workers < maxWorkers && _ring.Free > _ring.Scheduled + keptPieces)
        {
            _ring.AddScheduled();
            scheduleWorker(this);
        }
    }

    private int? ClaimOrLeave()
    {
        lock (_gate)
        {
            if (_ring.TryClaim(out int claimed))
            {
                return claimed;
            }

            _ring.Leave();
            Monitor.PulseAll(_gate);
            return null;
        }
    }

    private void Compute(int piece)
    {
        Slot slot = _ring[piece];
        try
        {
            compute(slot.Result, piece);
        }
        catch (Exception failure)
        {
            slot.Failure = ExceptionDispatchInfo.Capture(failure); // rethrown when its piece is taken
        }

        lock (_gate)
        {
            slot.Ready = piece;
            Monitor.PulseAll(_gate);
        }
    }

    private sealed class Slot(T result)
    {
        public T Result => result;

        public int Ready { get; set; } = -1;

        public ExceptionDispatchInfo? Failure { get; set; }
    }
}
