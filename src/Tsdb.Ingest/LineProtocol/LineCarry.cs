namespace Tsdb.Ingest.LineProtocol;

/// <summary>Buffers an incomplete line until its end arrives. Not thread-safe.</summary>
internal sealed class LineCarry(int maxLineBytes)
{
    private const int KeptBytes = 64 << 10;

    private readonly int _maxBytes = Math.Max(maxLineBytes, LineEnd.MaxLookaheadBytes) + 1; // one more byte shows that a limit is exceeded
    private byte[] _bytes = [];
    private int _retryAt; // do not parse again until the buffer has this many bytes

    /// <summary>The number of buffered bytes.</summary>
    public int Count { get; private set; }

    /// <summary>The buffered text; valid until the next call.</summary>
    public ReadOnlySpan<byte> Text => _bytes.AsSpan(0, Count);

    /// <summary>Called before the buffer grows to hold more than a line; reset by <see cref="Clear"/>.</summary>
    public Action<long>? ReserveMemory { get; set; }

    /// <summary>Empties the buffer, and releases it if oversized.</summary>
    public void Clear()
    {
        Count = 0;
        ReserveMemory = null;
        if (_bytes.Length > KeptBytes)
        {
            _bytes = [];
        }
    }

    /// <summary>Replaces the contents with the start of a line.</summary>
    public void Start(ReadOnlySpan<byte> piece)
    {
        Count = 0;
        _retryAt = 0;
        Append(piece);
    }

    /// <summary>Appends enough of <paramref name="piece"/> to justify parsing again; at least 1 byte.</summary>
    /// <returns>The number of bytes consumed.</returns>
    /// <remarks>
    /// Appends through the next line feed, which ends the line unless it is inside a string. In that case the text must double before it is parsed again, so
    /// that a multi-line string is not parsed once per line.
    /// </remarks>
    public int Fill(ReadOnlySpan<byte> piece)
    {
        int first = Math.Clamp(_retryAt - Count, 0, piece.Length);
        int length = piece[first..].IndexOf((byte)'\n');
        int taken = Math.Min(length < 0 ? piece.Length : first + length + 1, _maxBytes - Count);
        Append(piece[..taken]);
        _retryAt = Count * 2;
        return taken;
    }

    /// <summary>Drops the first bytes, which were read.</summary>
    public void RemoveFirst(int length)
    {
        if (length > 0)
        {
            _bytes.AsSpan(length, Count - length).CopyTo(_bytes);
            Count -= length;
            _retryAt = 0;
        }
    }

    private void Append(ReadOnlySpan<byte> piece)
    {
        if (_bytes.Length - Count < piece.Length)
        {
            int capacity = (int)Math.Max((uint)(Count + piece.Length), Math.Min((uint)_maxBytes, 2 * (uint)_bytes.Length));
            if (Count > maxLineBytes)
            {
                ReserveMemory?.Invoke(capacity - _bytes.Length);
            }

            Array.Resize(ref _bytes, capacity);
        }

        piece.CopyTo(_bytes.AsSpan(Count));
        Count += piece.Length;
    }
}
