namespace Tsdb.Import.Lines;

/// <summary>Splits streamed text into lines, copying only lines that span buffers. Not thread-safe.</summary>
/// <param name="maxLineBytes">Longer lines are truncated to this length.</param>
internal sealed class LineSplitter(int maxLineBytes)
{
    private const int KeptBytes = 64 << 10;

    private byte[] _bytes = [];
    private int _count;
    private bool _isConsumed; // the buffered bytes were returned as a line

    /// <summary>Whether the last line was truncated.</summary>
    public bool IsTruncated { get; private set; }

    /// <summary>Whether truncation has dropped a double quote since <see cref="Clear"/>.</summary>
    public bool HasDroppedQuote { get; private set; }

    /// <summary>Called before the buffer grows; reset by <see cref="Clear"/>.</summary>
    public Action<long>? ReserveMemory { get; set; }

    /// <summary>Resets the state and releases an oversized buffer.</summary>
    public void Clear()
    {
        _count = 0;
        _isConsumed = false;
        IsTruncated = false;
        HasDroppedQuote = false;
        ReserveMemory = null;
        if (_bytes.Length > KeptBytes)
        {
            _bytes = [];
        }
    }

    /// <summary>Consumes the next line. If the input has no line feed, buffers the remainder and returns false.</summary>
    /// <param name="piece">The unread input.</param>
    /// <param name="line">The line without its line feed, valid until the next call.</param>
    public bool TryCut(scoped ref ReadOnlySpan<byte> piece, out ReadOnlySpan<byte> line)
    {
        DropReturnedLine();
        int length = piece.IndexOf((byte)'\n');
        if (length < 0)
        {
            Append(piece);
            piece = [];
            line = [];
            return false;
        }

        ReadOnlySpan<byte> end = piece[..length];
        piece = piece[(length + 1)..];
        if (_count == 0 && length <= maxLineBytes)
        {
            line = end;
        }
        else
        {
            Append(end);
            line = _bytes.AsSpan(0, _count);
        }

        _isConsumed = true;
        return true;
    }

    /// <summary>Returns the final, unterminated line, if any.</summary>
    public bool TryFinish(out ReadOnlySpan<byte> line)
    {
        DropReturnedLine();
        line = _bytes.AsSpan(0, _count);
        _isConsumed = true;
        return _count > 0;
    }

    private void DropReturnedLine()
    {
        if (_isConsumed)
        {
            _count = 0;
            _isConsumed = false;
            IsTruncated = false;
        }
    }

    private void Append(ReadOnlySpan<byte> piece)
    {
        int kept = Math.Min(piece.Length, maxLineBytes - _count);
        IsTruncated |= kept < piece.Length;
        HasDroppedQuote |= piece[kept..].Contains((byte)'"');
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
