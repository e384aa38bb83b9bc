namespace Tsdb.Ingest.Importing.Lines;

/// <summary>Cuts a text that arrives in pieces into lines; only a line that goes on in the next piece is copied. Not thread-safe.</summary>
/// <param name="maxLineBytes">Of a longer line only so much is kept.</param>
internal sealed class LineCutter(int maxLineBytes)
{
    private const int KeptBytes = 64 << 10;

    private byte[] _bytes = [];
    private int _count;
    private bool _isTaken; // what is kept was given as a line

    /// <summary>Whether the line given last was longer than allowed.</summary>
    public bool IsCut { get; private set; }

    /// <summary>Called before the buffer grows; reset by <see cref="Clear"/>.</summary>
    public Action<long>? ReserveMemory { get; set; }

    /// <summary>Keeps nothing, nor memory that only a long line needed.</summary>
    public void Clear()
    {
        _count = 0;
        _isTaken = false;
        IsCut = false;
        ReserveMemory = null;
        if (_bytes.Length > KeptBytes)
        {
            _bytes = [];
        }
    }

    /// <summary>Takes the next line off a piece; where none ends in it, keeps the rest of it for the next piece.</summary>
    /// <param name="piece">What is left of the piece.</param>
    /// <param name="line">The line without its line feed, valid until the next call.</param>
    public bool TryCut(scoped ref ReadOnlySpan<byte> piece, out ReadOnlySpan<byte> line)
    {
        Forget();
        int length = piece.IndexOf((byte)'\n');
        if (length < 0)
        {
            Keep(piece);
            piece = [];
            line = [];
            return false;
        }

        ReadOnlySpan<byte> end = piece[..length];
        piece = piece[(length + 1)..];
        if (_count == 0 && !IsCut)
        {
            IsCut = length > maxLineBytes;
            line = end[..Math.Min(length, maxLineBytes)];
        }
        else
        {
            Keep(end);
            line = _bytes.AsSpan(0, _count);
        }

        _isTaken = true;
        return true;
    }

    /// <summary>Takes the last line, which no line feed ends; false when there is none.</summary>
    public bool TryFinish(out ReadOnlySpan<byte> line)
    {
        Forget();
        line = _bytes.AsSpan(0, _count);
        _isTaken = true;
        return _count > 0;
    }

    private void Forget()
    {
        if (_isTaken)
        {
            _count = 0;
            _isTaken = false;
            IsCut = false;
        }
    }

    private void Keep(ReadOnlySpan<byte> piece)
    {
        int kept = Math.Min(piece.Length, maxLineBytes - _count);
        IsCut |= kept < piece.Length;
        if (_bytes.Length - _count < kept)
        {
            int capacity = Math.Max(_count + kept, Math.Min(maxLineBytes, 2 * _bytes.Length));
            ReserveMemory?.Invoke(capacity - _bytes.Length);
            Array.Resize(ref _bytes, capacity);
        }

        piece[..kept].CopyTo(_bytes.AsSpan(_count));
        _count += kept;
    }
}
