using System.Buffers;
using System.Buffers.Text;
using Tsdb.Query.Results;

namespace Tsdb.Embedded.JsonWriting;

/// <summary>
/// Writes UTF-8 JSON to a buffer writer; call <see cref="Commit"/> at the end. For speed it tracks no structure: callers write all punctuation, including
/// commas. Not thread-safe.
/// </summary>
internal class JsonText(IBufferWriter<byte> memory)
{
    /// <summary>The maximum size that can be requested from <see cref="GetSpan"/>.</summary>
    public const int MaxSpanBytes = 16 << 10;

    private Memory<byte> _chunk;
    private int _used;

    // The bytes that must be escaped in a JSON string (RFC 8259, section 7).
    private static readonly SearchValues<byte> Escaped = SearchValues.Create([.. Enumerable.Range(0, 0x20).Select(c => (byte)c), (byte)'"', (byte)'\\']);

    /// <summary>Bytes written since <see cref="Commit"/>.</summary>
    protected int Uncommitted => _used;

    /// <summary>Writes bytes without escaping.</summary>
    public void Raw(ReadOnlySpan<byte> bytes)
    {
        while (bytes.Length > MaxSpanBytes)
        {
            bytes[..MaxSpanBytes].CopyTo(GetSpan(MaxSpanBytes));
            _used += MaxSpanBytes;
            bytes = bytes[MaxSpanBytes..];
        }

        bytes.CopyTo(GetSpan(bytes.Length));
        _used += bytes.Length;
    }

    /// <summary>Writes a string, quoted and escaped.</summary>
    /// <param name="utf8">The text; valid UTF-8.</param>
    public void Text(ReadOnlySpan<byte> utf8)
    {
        Raw("\""u8);
        while (utf8.IndexOfAny(Escaped) is var at and >= 0)
        {
            Raw(utf8[..at]);
            Escape(utf8[at]);
            utf8 = utf8[(at + 1)..];
        }

        Raw(utf8);
        Raw("\""u8);
    }

    /// <summary>Writes a string, quoted and escaped.</summary>
    public void Text(string text)
    {
        // Most strings are short and need no escaping, and are then encoded in place.
        Span<byte> span = GetSpan(Math.Min(text.Length + 2, MaxSpanBytes));
        if (System.Text.Encoding.UTF8.TryGetBytes(text, span[1..^1], out int length) && IsPlain(span.Slice(1, length)))
        {
            span[0] = span[length + 1] = (byte)'"';
            _used += length + 2;
            return;
        }

        Text(System.Text.Encoding.UTF8.GetBytes(text));
    }

    /// <summary>Writes an integer.</summary>
    public void Integer(long value)
    {
        Utf8Formatter.TryFormat(value, GetSpan(20), out int length);
        _used += length;
    }

    /// <summary>Writes a timestamp in seconds: <c>1700000000</c> or, with three decimals, <c>1700000000.250</c>.</summary>
    public void Timestamp(long milliseconds)
    {
        Span<byte> span = GetSpan(MaxTimestampLength);
        _used += FormatTimestamp(milliseconds, span);
    }

    /// <summary>Writes a point, <c>[1700000000,"1.5"]</c>, with a timestamp that is already formatted.</summary>
    public void Point(ReadOnlySpan<byte> timestamp, double value)
    {
        Span<byte> span = GetSpan(MaxTimestampLength + PrometheusNumber.MaxLength + 5);
        span[0] = (byte)'[';
        timestamp.CopyTo(span[1..]);
        int at = timestamp.Length + 1;
        span[at] = (byte)',';
        span[at + 1] = (byte)'"';
        PrometheusNumber.TryFormat(value, span[(at + 2)..], out int length);
        at += length + 2;
        span[at] = (byte)'"';
        span[at + 1] = (byte)']';
        _used += at + 2;
    }

    /// <summary>The maximum length of a formatted timestamp in bytes.</summary>
    public const int MaxTimestampLength = 24;

    /// <summary>Formats a timestamp like <see cref="Timestamp"/> and returns its length. Used for steps that many series share.</summary>
    public static int FormatTimestamp(long milliseconds, Span<byte> destination)
    {
        (long seconds, long rest) = Math.DivRem(milliseconds, 1000);
        int length = 0;
        if (milliseconds < 0)
        {
            destination[length++] = (byte)'-';
        }

        // Divide first, because the minimum value has no absolute value.
        Utf8Formatter.TryFormat(Math.Abs(seconds), destination[length..], out int digits);
        length += digits;
        long fraction = Math.Abs(rest);
        if (fraction != 0)
        {
            destination[length] = (byte)'.';
            destination[length + 1] = (byte)('0' + (fraction / 100));
            destination[length + 2] = (byte)('0' + (fraction / 10 % 10));
            destination[length + 3] = (byte)('0' + (fraction % 10));
            length += 4;
        }

        return length;
    }

    /// <summary>Returns true if a string needs no escaping.</summary>
    public static bool IsPlain(ReadOnlySpan<byte> utf8) => !utf8.ContainsAny(Escaped);

    /// <summary>Returns a buffer to write into. Call <see cref="Advance"/> with the number of bytes written.</summary>
    /// <param name="bytes">The minimum size, at most <see cref="MaxSpanBytes"/>.</param>
    public Span<byte> GetSpan(int bytes)
    {
        if (_chunk.Length - _used < bytes)
        {
            Commit();
            _chunk = memory.GetMemory(MaxSpanBytes);
        }

        return _chunk.Span[_used..];
    }

    /// <summary>Appends the bytes written to the buffer.</summary>
    public void Advance(int bytes) => _used += bytes;

    /// <summary>Advances the underlying writer past the written bytes.</summary>
    public virtual void Commit()
    {
        if (_used > 0)
        {
            memory.Advance(_used); // Kestrel's pipe rejects even 0 before memory was requested
        }

        _chunk = default;
        _used = 0;
    }

    private void Escape(byte c)
    {
        ReadOnlySpan<byte> text = c switch
        {
            (byte)'"' => "\\\""u8,
            (byte)'\\' => "\\\\"u8,
            (byte)'\n' => "\\n"u8,
            (byte)'\r' => "\\r"u8,
            (byte)'\t' => "\\t"u8,
            _ => [],
        };
        if (!text.IsEmpty)
        {
            Raw(text);
            return;
        }

        Raw("\\u00"u8);
        Span<byte> digits = GetSpan(2);
        Utf8Formatter.TryFormat(c, digits, out int length, new StandardFormat('x', 2));
        _used += length;
    }
}
