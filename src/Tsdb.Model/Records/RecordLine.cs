using System.Buffers;
using System.Runtime.InteropServices;
using System.Text;
using System.Text.Unicode;
using Tsdb.Model.Schema;

namespace Tsdb.Model.Records;

/// <summary>Builds the row of one record. Disposal returns it to its thread. A method returns false for a value that a line cannot hold.</summary>
internal sealed class RecordLine : IDisposable
{
    public const string MeasurementRule = "A measurement must not be empty, start with #, contain a control character, or end with a backslash.";
    public const string TagRule = "a tag cannot contain a line break or an unpaired surrogate, or end with a backslash";
    public const string FieldRule = "a number must be finite, and a string cannot contain an unpaired surrogate";

    private const int MaxKeptBytes = 64 << 10;

    private static readonly SearchValues<char> TagSpecials = SearchValues.Create(",= \\\r\n");

    [ThreadStatic]
    private static RecordLine? _idle;

    private readonly RowPrinter _printer = new();
    private byte[] _bytes = new byte[256];
    private int _length;
    private int _seriesKeyLength;

    /// <summary>The complete record as a <see cref="RecordRow"/>.</summary>
    public ReadOnlySpan<byte> Row => _bytes.AsSpan(0, _length);

    /// <summary>The complete record as line protocol, printed at each call.</summary>
    public ReadOnlySpan<byte> Text => _printer.Print(new RecordRow(Row));

    /// <summary>The rule of its call or its type; null for that of its table.</summary>
    public TsdbDuplicates? Duplicates { get; private set; }

    /// <summary>The type whose name is the measurement; null if the measurement is stated.</summary>
    public Type? NamingType { get; private set; }

    /// <summary>The number of lines of <see cref="Text"/>.</summary>
    public int LineCount { get; private set; }

    /// <summary>Returns an empty line.</summary>
    public static RecordLine Rent(TsdbDuplicates? duplicates, Type? namingType)
    {
        RecordLine line = _idle ?? new RecordLine();
        (_idle, line._length) = (null, RecordRow.HeaderBytes); // a property's getter may write a record too
        (line.Duplicates, line.NamingType, line.LineCount) = (duplicates, namingType, 1);
        return line;
    }

    /// <summary>Returns the key of a tag or field, between a comma and an equals sign.</summary>
    /// <exception cref="ArgumentException">A line cannot hold the name. The message names the <paramref name="subject"/>.</exception>
    public static byte[] KeyOf(string name, string subject) => LineSyntax.IsKey(name)
        ? Encoding.UTF8.GetBytes($",{LineSyntax.EscapeName(name)}=")
        : throw new ArgumentException($"The name of {subject} must not be empty, contain a control character, or end with a backslash.");

    public void Dispose() => _idle = _bytes.Length <= MaxKeptBytes ? this : null;

    /// <summary>Ends the measurement and the tags.</summary>
    public void StartFields()
    {
        _seriesKeyLength = _length - RecordRow.HeaderBytes;
        Append(" "u8);
    }

    /// <exception cref="ArgumentException">There is no field. The message names the <paramref name="subject"/>.</exception>
    public void EndFields(string subject)
    {
        if (_length == RecordRow.HeaderBytes + _seriesKeyLength + 1)
        {
            throw Invalid($"The {subject} has no field with a value, so nothing would be stored.");
        }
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
        if (value is null)
        {
            return true;
        }

        LineCount += value.AsSpan().Count('\n');
        int cellAt = _length;
        Add(key, FieldType.Text, bits: 0);
        int textAt = _length;
        bool isValid = Encode([], value.AsSpan().ContainsAny('"', '\\') ? LineSyntax.Quote(value)[1..^1] : value);
        MemoryMarshal.Write(_bytes.AsSpan(cellAt), new RecordRow.Cell((ulong)(_length - textAt), key.Length - 1, (int)FieldType.Text));
        return isValid;
    }

    public bool Field(byte[] key, double? value) =>
        value is not { } number || (double.IsFinite(number) && Add(key, FieldType.Float64, BitConverter.DoubleToUInt64Bits(number)));

    public bool Field(byte[] key, long? value) => value is not { } number || Add(key, FieldType.Signed64, (ulong)number);

    public bool Field(byte[] key, ulong? value) => value is not { } number || Add(key, FieldType.Unsigned64, number);

    public bool Field(byte[] key, bool? value) => value is not { } flag || Add(key, FieldType.Bool, flag ? 1UL : 0);

    /// <summary>Completes a line with its time.</summary>
    public void End(long timestampNs) => MemoryMarshal.Write(_bytes, new RecordRow.Header(_length, _seriesKeyLength, timestampNs, Duplicates));

    private static ArgumentException Invalid(string message, string parameter = "record") => new(message, parameter);

    private bool Add(byte[] key, FieldType type, ulong bits)
    {
        ReadOnlySpan<byte> withoutComma = key.AsSpan(1);
        MemoryMarshal.Write(Reserve(RecordRow.CellBytes), new RecordRow.Cell(bits, withoutComma.Length, (int)type));
        _length += RecordRow.CellBytes;
        Append(withoutComma);
        return true;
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
