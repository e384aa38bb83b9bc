namespace Tsdb.Query.Parallel;

/// <summary>
/// Assigns pieces of work to threads for a single in-order consumer. The consumer and its workers claim pieces in order, at most one ring length ahead of the
/// consumer, which bounds the buffered results.
/// </summary>
/// <remarks>Not thread-safe: the owner provides locking and signals waiters.</remarks>
/// <typeparam name="T">The result slot type.</typeparam>
/// <param name="slots">The ring. Piece i uses slot i modulo the length.</param>
/// <param name="pieceCount">The number of pieces.</param>
internal sealed class PieceRing<T>(T[] slots, int pieceCount)
{
    private int _claimed;   // pieces claimed
    private int _consumed;   // pieces consumed
    private int _running; // running workers
    private bool _isClosed;

    public IReadOnlyList<T> Slots => slots;

    /// <summary>Workers that are scheduled but have not started.</summary>
    public int Scheduled { get; private set; }

    /// <summary>Workers that are scheduled or running.</summary>
    public int Workers => Scheduled + _running;

    /// <summary>The number of pieces that can be claimed now.</summary>
    public int Free => _isClosed ? 0 : Math.Min(pieceCount, _consumed + slots.Length) - _claimed;

    /// <summary>The result slot of a piece.</summary>
    public T this[int piece] => slots[piece % slots.Length];

    /// <summary>Returns true if a piece has been claimed.</summary>
    public bool IsClaimed(int piece) => piece < _claimed;

    /// <summary>Claims the next piece, if possible.</summary>
    public bool TryClaim(out int piece)
    {
        piece = _claimed;
        bool isFree = Free > 0;
        _claimed += isFree ? 1 : 0;
        return isFree;
    }

    /// <summary>Frees the slots of all earlier pieces.</summary>
    public void ReleaseUpTo(int piece) => _consumed = piece;

    /// <summary>Records that a worker was scheduled.</summary>
    public void AddScheduled() => Scheduled++;

    /// <summary>Called when a worker starts. Returns false if there is no work and it should exit.</summary>
    public bool TryJoin()
    {
        Scheduled--;
        bool isNeeded = Free > 0;
        _running += isNeeded ? 1 : 0;
        return isNeeded;
    }

    /// <summary>Called when a worker exits.</summary>
    public void Leave() => _running--;

    /// <summary>Prevents further claims. Returns true once no worker is running.</summary>
    public bool End()
    {
        _isClosed = true;
        return _running == 0;
    }
}
