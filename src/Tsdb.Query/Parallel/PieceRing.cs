namespace Tsdb.Query.Parallel;

/// <summary>
/// Assigns pieces of work to threads for a single in-order consumer. The consumer and its workers claim pieces in order, at most one ring length ahead of the
/// consumer, which bounds the buffered results.
/// </summary>
/// <remarks>Not thread-safe: the owner provides locking and signals waiters.</remarks>
/// <typeparam name="T">The result slot type.</typeparam>
/// <param name="places">The ring. Piece i uses slot i modulo the length.</param>
/// <param name="pieceCount">The number of pieces.</param>
internal sealed class PieceRing<T>(T[] places, int pieceCount)
{
    private int _begun;   // pieces claimed
    private int _taken;   // pieces consumed
    private int _helping; // running workers
    private bool _isOver;

    public IReadOnlyList<T> Places => places;

    /// <summary>Workers that are scheduled but have not started.</summary>
    public int Awaited { get; private set; }

    /// <summary>Workers that are scheduled or running.</summary>
    public int Helpers => Awaited + _helping;

    /// <summary>The number of pieces that can be claimed now.</summary>
    public int Free => _isOver ? 0 : Math.Min(pieceCount, _taken + places.Length) - _begun;

    /// <summary>The result slot of a piece.</summary>
    public T this[int piece] => places[piece % places.Length];

    /// <summary>Returns true if a piece has been claimed.</summary>
    public bool IsBegun(int piece) => piece < _begun;

    /// <summary>Claims the next piece, if possible.</summary>
    public bool TryBegin(out int piece)
    {
        piece = _begun;
        bool isFree = Free > 0;
        _begun += isFree ? 1 : 0;
        return isFree;
    }

    /// <summary>Frees the slots of all earlier pieces.</summary>
    public void TakeUpTo(int piece) => _taken = piece;

    /// <summary>Records that a worker was scheduled.</summary>
    public void Await() => Awaited++;

    /// <summary>Called when a worker starts. Returns false if there is no work and it should exit.</summary>
    public bool TryJoin()
    {
        Awaited--;
        bool isNeeded = Free > 0;
        _helping += isNeeded ? 1 : 0;
        return isNeeded;
    }

    /// <summary>Called when a worker exits.</summary>
    public void Leave() => _helping--;

    /// <summary>Prevents further claims. Returns true once no worker is running.</summary>
    public bool End()
    {
        _isOver = true;
        return _helping == 0;
    }
}
