using System.Text.Json;
using Tsdb.Import.Lines;

namespace Tsdb.Import.Tables.Sources;

/// <summary>Splits JSON into its values, each of which has one or more rows: one value, a sequence of them, or the elements of an array.</summary>
internal sealed class JsonRowParser(SourceOptions options) : IRowParser
{
    private const int MaxValueBytes = 32 << 20;
    private const int IndexBytesPerByte = 3; // the copy of a value, and the index of its document

    private static readonly JsonReaderOptions Options = new() { AllowTrailingCommas = true };

    private readonly JsonRows _rows = new(options);
    private IEnumerator<TableRow>? _ofValue;
    private int _longestValue;
    private long _line = 1;
    private bool _isInArray;
    private bool _isSkipping; // to the next line that starts an object

    private static ReadOnlySpan<byte> Blanks => " \t\r\n"u8;

    /// <summary>Returns true if a text starts like an object, or an array of objects or arrays.</summary>
    public static bool IsJson(TextSample sample) => sample.Text.TrimStart(Blanks) switch
    {
        [(byte)'[', .. var rest] => rest.TrimStart(Blanks) is [(byte)'{' or (byte)'[' or (byte)']', ..],
        var text => text is [(byte)'{', ..],
    };

    /// <inheritdoc/>
    public TableRow? Next(ReadOnlySpan<byte> text, ref int at, bool isFinal)
    {
        while (_ofValue?.MoveNext() != true)
        {
            _ofValue = null;
            TableRow? invalid = ReadValue(text, ref at, isFinal);
            if (_ofValue is null)
            {
                return invalid;
            }
        }

        return _ofValue.Current;
    }

    // Sets the rows of the next value if it is complete. Returns the error of an invalid one.
    private TableRow? ReadValue(ReadOnlySpan<byte> text, ref int at, bool isFinal)
    {
        if (_isSkipping)
        {
            int next = _isInArray ? -1 : text[at..].IndexOf("\n{"u8);
            Advance(text, ref at, next >= 0 ? next : Math.Max(0, text.Length - at - 1));
            _isSkipping = next < 0;
            if (_isSkipping)
            {
                return null;
            }
        }

        while (at < text.Length && (Blanks.Contains(text[at]) || text[at] == ',' || text[at] == (_isInArray ? ']' : '[')))
        {
            _isInArray ^= text[at] is (byte)'[' or (byte)']';
            Advance(text, ref at, 1);
        }

        if (at == text.Length)
        {
            _isSkipping = isFinal && _isInArray;
            return _isSkipping ? TableRow.Unreadable(_line, [], "the array has no closing bracket, so the file is truncated") : null;
        }

        var reader = new Utf8JsonReader(text[at..], isFinal, new JsonReaderState(Options));
        try
        {
            if (!reader.Read() || !reader.TrySkip())
            {
                return text.Length - at < MaxValueBytes ? null : Skip(text[at..], $"the object is longer than {MaxValueBytes} bytes");
            }
        }
        catch (JsonException error)
        {
            return Skip(text[at..], $"invalid JSON in line {_line + error.LineNumber}");
        }

        int length = (int)reader.BytesConsumed;
        if (length > _longestValue)
        {
            options.Import.ReserveMemory?.Invoke(IndexBytesPerByte * (long)(length - _longestValue));
            _longestValue = length;
        }

        _ofValue = _rows.Of(text.Slice(at, length).ToArray(), _line).GetEnumerator();
        Advance(text, ref at, length);
        return null;
    }

    private void Advance(ReadOnlySpan<byte> text, ref int at, int length)
    {
        _line += text.Slice(at, length).Count((byte)'\n');
        at += length;
    }

    private TableRow Skip(ReadOnlySpan<byte> text, string reason)
    {
        _isSkipping = true;
        string extent = _isInArray ? "the rest of the array was not read" : "skipped to the next line that starts with {";
        return TableRow.Unreadable(_line, text.IndexOfAny("\r\n"u8) is >= 0 and int end ? text[..end] : text, $"{reason}; {extent}");
    }
}
