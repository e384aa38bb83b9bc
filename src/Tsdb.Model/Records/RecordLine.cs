using System.Buffers;
using System.Buffers.Text;
using System.Text;
using System.Text.Unicode;
using Tsdb.Model.Schema;

namespace Tsdb.Model.Records;

/// <summary>The line protocol of one record. Disposal returns it to its thread. A method returns false for a value that a line cannot hold.</summary>
internal sealed class RecordLine : IDisposable
{
    public const string MeasurementRule = "A measurement must not be empty, start with #, contain a control character, or end with a backslash.";
    public const string TagRule = "a tag cannot contain a line break or an unpaired surrogate, or end with a backslash";
    public const string FieldRule = "a number must be finite, and a string cannot contain an unpaired surrogate";

    private const int MaxMultilineBytes = 1 << 20; // the default limit of a line
    private const int MaxKeptBytes = 64 << 10;
    private const int MaxIntegerBytes = 20;

    private static readonly SearchValues<char> TagSpecials = SearchValues.Create(",= \\\r\n");

    [ThreadStatic]
    private static RecordLine? _idle;

    private byte[] _bytes = new byte[256];
    private int _length;
    private int _seriesKeyLength;
    private int _timeOffset;

    public ReadOnlySpan<byte> Text => _bytes.AsSpan(0, _length);

    /// <summary>The measurement and the sorted tags.</summary>
    public ReadOnlySpan<byte> SeriesKey => _bytes.AsSpan(0, _seriesKeyLength);

    public long TimestampNs { get; private set; }

    /// <summary>Returns an empty line.</summary>
    public static RecordLine Rent()
    {
        RecordLine line = _idle ?? new RecordLine();
        (_idle, line._length) = (null, 0); // a property's getter may write a record too
        return line;
    }

    /// <summary>Returns what precedes the value of a tag or field.</summary>
    /// <exception cref="ArgumentException">A line cannot hold the name. The message names the <paramref name="subject"/>.</exception>
    public static byte[] KeyOf(string name, string subject) => LineSyntax.IsKey(name)
        ? Encoding.UTF8.GetBytes($",{LineSyntax.EscapeName(name)}=")
        : throw new ArgumentException($"The name of {subject} must not be empty, contain a control character, or end with a backslash.");

    public void Dispose() => _idle = _bytes.Length <= MaxKeptBytes ? this : null;

    /// <summary>Turns the comma before the first field into a space.</summary>
    /// <exception cref="ArgumentException">There is no field. The message names the <paramref name="subject"/>.</exception>
    public void StartFieldsAt(int offset, string subject)
    {
        if (offset == _length)
        {
            throw Invalid($"The {subject} has no field with a value, so nothing would be stored.");
        }

        _bytes[offset] = (byte)' ';
        _seriesKeyLength = offset;
    }

    public void Append(ReadOnlySpan<byte> text)
    {
        text.CopyTo(Reserve(text.Length));
        _length += text.Length;
    }

    public bool Measurement(string name) =>
        LineSyntax.IsMeasurement(name) && Encode([], name.AsSpan().ContainsAny(',', ' ') ? LineSyntax.EscapeMeasurement(name) : name);

    public bool Tag(byte[] key, string? value) => string.IsNullOrEmpty(value)
        || (value.AsSpan().ContainsAny(TagSpecials)
            ? LineSyntax.IsTagValue(value) && !value.Contains('\r', StringComparison.Ordinal) && Encode(key, LineSyntax.EscapeName(value))
            : Encode(key, value));

    public bool Field(byte[] key, FieldValue value) => value.Type switch
    {
        FieldType.Float64 => Field(key, value.AsDouble()),
        FieldType.Signed64 => Field(key, (long?)value.AsInt64()),
        FieldType.Unsigned64 => Field(key, (ulong?)value.AsUInt64()),
        FieldType.Bool => Field(key, value.AsBoolean()),
        _ => Field(key, value.AsString()),
    };

    public bool Field(byte[] key, string? value)
    {
        if (value is null || value.AsSpan().ContainsAny('"', '\\'))
        {
            return value is null || Encode(key, LineSyntax.Quote(value));
        }

        Append(key);
        return Encode("\""u8, value) && Encode("\""u8, "");
    }

    public bool Field(byte[] key, double? value)
    {
        if (value is not { } number || !double.IsFinite(number))
        {
            return value is null;
        }

        Append(key);
        _length += NumberText.Format(number, Reserve(NumberText.MaxBytes));
        return true;
    }

    public bool Field(byte[] key, long? value)
    {
        if (value is { } number)
        {
            Integer(key, number, "i"u8);
        }

        return true;
    }

    public bool Field(byte[] key, ulong? value)
    {
        if (value is { } number)
        {
            Append(key);
            Utf8Formatter.TryFormat(number, Reserve(MaxIntegerBytes), out int length);
            _length += length;
            Append("u"u8);
        }

        return true;
    }

    public bool Field(byte[] key, bool? value)
    {
        if (value is { } flag)
        {
            Append(key);
            Append(flag ? "t"u8 : "f"u8);
        }

        return true;
    }

    /// <exception cref="ArgumentException">The line is too long. The message names the <paramref name="subject"/>.</exception>
    public void End(long timestampNs, string subject)
    {
        _timeOffset = _length;
        MoveTo(timestampNs);

        // A server up to 0.4.0 resumes at the next line feed when it rejects a line for its length, and would take the rest of a string for lines.
        if (_length > MaxMultilineBytes && Text[..^1].Contains((byte)'\n'))
        {
            throw Invalid($"The {subject} has a string with a line break, and is longer than the limit of {MaxMultilineBytes} bytes.");
        }
    }

    /// <summary>Replaces the time of a complete line.</summary>
    public void MoveTo(long timestampNs)
    {
        (TimestampNs, _length) = (timestampNs, _timeOffset);
        Integer(" "u8, timestampNs, "\n"u8);
    }

    private static ArgumentException Invalid(string message, string parameter = "record") => new(message, parameter);

    private void Integer(ReadOnlySpan<byte> before, long number, ReadOnlySpan<byte> after)
    {
        Append(before);
        Utf8Formatter.TryFormat(number, Reserve(MaxIntegerBytes), out int length);
        _length += length;
        Append(after);
    }

    private bool Encode(ReadOnlySpan<byte> before, string text)
    {
        Append(before);
        OperationStatus status = Utf8.FromUtf16(text, Reserve(checked(text.Length * 3)), out _, out int length, replaceInvalidSequences: false);
        _length += length;
        return status == OperationStatus.Done;
    }

    private Span<byte> Reserve(int count)
    {
        if (_bytes.Length - _length < count)
        {
            Array.Resize(ref _bytes, checked(_length + count + _length));
        }

        return _bytes.AsSpan(_length);
    }
}
