namespace Tsdb.Import.JsonLines;

/// <summary>The arrays <c>values</c>, <c>timestamps</c> and <c>nanos</c> of the line being read. Not thread-safe; reused from request to request.</summary>
internal sealed class JsonArrays
{
    /// <summary>The maximum array length. A line of the maximum length cannot hold more samples with millisecond timestamps.</summary>
    public const int MaxLength = 1 << 21;

    private const int FirstCapacity = 1 << 10;
    private const int MaxCapacityKept = 64 << 10;
    private const int MaxCachedBytes = 160 << 10; // limit of the cached timestamp text: about 10,000 timestamps

    private double[] _values = new double[FirstCapacity];
    private long[] _timestamps = new long[FirstCapacity];
    private long[] _nanos = [];
    private byte[] _lastText = []; // the last line's timestamps, as they are in _timestamps
    private int _lastBytes;
    private int _lastCount;
    private int _valueCount;
    private int _timestampCount;
    private int _nanoCount;

    /// <summary>The values.</summary>
    public ReadOnlySpan<double> Values => _values.AsSpan(0, _valueCount);

    /// <summary>The timestamps, in the unit of the text.</summary>
    public ReadOnlySpan<long> Timestamps => _timestamps.AsSpan(0, _timestampCount);

    /// <summary>The nanoseconds to add to each timestamp; empty if the line has none.</summary>
    public ReadOnlySpan<long> Nanos => _nanos.AsSpan(0, _nanoCount);

    /// <summary>Starts a line.</summary>
    public void Clear() => _valueCount = _timestampCount = _nanoCount = 0;

    /// <summary>Releases memory that only an unusually long line needed.</summary>
    public void Trim()
    {
        _lastBytes = 0;
        _values = _values.Length > MaxCapacityKept ? new double[FirstCapacity] : _values;
        _timestamps = _timestamps.Length > MaxCapacityKept ? new long[FirstCapacity] : _timestamps;
        _nanos = _nanos.Length > MaxCapacityKept ? [] : _nanos;
    }

    /// <summary>Reads <see cref="Values"/>.</summary>
    public bool TryTakeValues(scoped ref JsonCursor cursor)
    {
        if (!cursor.TryBeginArray(out bool isEmpty) || isEmpty)
        {
            return isEmpty;
        }

        // Hot path: values and integers have separate, specialized loops.
        ReadOnlySpan<byte> text = cursor.Text;
        int count = 0;
        do
        {
            cursor.SkipSpace();
            if ((count == _values.Length && !TryGrow(ref _values)) || !JsonNumbers.TryReadValue(text, ref cursor.Position, out _values[count]))
            {
                return false;
            }

            count++;
        }
        while (cursor.TryTake((byte)','));
        _valueCount = count;
        return cursor.TryTake((byte)']');
    }

    /// <summary>Reads <see cref="Timestamps"/>. Series that were scraped together have the same ones, which are not parsed again.</summary>
    public bool TryTakeTimestamps(scoped ref JsonCursor cursor)
    {
        cursor.SkipSpace();
        ReadOnlySpan<byte> text = cursor.Text[cursor.Position..];
        if (_lastBytes > 0 && text.StartsWith(_lastText.AsSpan(0, _lastBytes)))
        {
            _timestampCount = _lastCount;
            cursor.Position += _lastBytes;
            return true;
        }

        int start = cursor.Position;
        _lastBytes = 0;
        if (!TryTakeIntegers(ref cursor, ref _timestamps, out _timestampCount))
        {
            return false;
        }

        Remember(text[..(cursor.Position - start)]);
        return true;
    }

    /// <summary>Reads <see cref="Nanos"/>.</summary>
    public bool TryTakeNanos(scoped ref JsonCursor cursor) =>
        TryTakeIntegers(ref cursor, ref _nanos, out _nanoCount) && !Nanos.ContainsAnyExceptInRange(0, Model.Time.Timestamps.NsPerMillisecond - 1);

    private static bool TryTakeIntegers(scoped ref JsonCursor cursor, ref long[] integers, out int length)
    {
        length = 0;
        if (!cursor.TryBeginArray(out bool isEmpty) || isEmpty)
        {
            return isEmpty;
        }

        ReadOnlySpan<byte> text = cursor.Text;
        int count = 0;
        do
        {
            cursor.SkipSpace();
            if ((count == integers.Length && !TryGrow(ref integers)) || !JsonNumbers.TryReadInteger(text, ref cursor.Position, out integers[count]))
            {
                return false;
            }

            count++;
        }
        while (cursor.TryTake((byte)','));
        length = count;
        return cursor.TryTake((byte)']');
    }

    private static bool TryGrow<T>(ref T[] array)
    {
        if (array.Length >= MaxLength)
        {
            return false;
        }

        Array.Resize(ref array, Math.Max(FirstCapacity, 2 * array.Length));
        return true;
    }

    private void Remember(ReadOnlySpan<byte> timestamps)
    {
        if (timestamps.Length > MaxCachedBytes)
        {
            return;
        }

        if (_lastText.Length < timestamps.Length)
        {
            _lastText = new byte[Math.Min(MaxCachedBytes, 2 * timestamps.Length)];
        }

        timestamps.CopyTo(_lastText);
        _lastBytes = timestamps.Length;
        _lastCount = _timestampCount;
    }
}
