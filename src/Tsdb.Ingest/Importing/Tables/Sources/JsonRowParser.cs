using System.Text;
using System.Text.Json;
using Tsdb.Ingest.Importing.Csv;
using Tsdb.Ingest.Importing.Lines;

namespace Tsdb.Ingest.Importing.Tables.Sources;

/// <summary>Reads JSON objects as rows: one object, a sequence of them, or an array. The members of a nested object are named by their path.</summary>
internal sealed class JsonRowParser : IRowParser
{
    private const int MaxNameLength = 1024; // a path is copied into the name of each member below it

    private static readonly JsonReaderOptions Options = new() { AllowTrailingCommas = true };

    private readonly List<string> _names = [];
    private readonly List<TableCell> _cells = [];
    private string[] _lastNames = [];
    private long _line = 1;
    private bool _isInArray;
    private bool _isSkipping; // to the next line that starts an object

    private static ReadOnlySpan<byte> Blanks => " \t\r\n"u8;

    /// <summary>Returns true if a text starts like an object, or an array of them.</summary>
    public static bool IsJson(TextSample sample) => sample.Text.TrimStart("[ \t\r\n"u8) is [(byte)'{' or (byte)']', ..];

    /// <inheritdoc/>
    public TableRow? Next(ReadOnlySpan<byte> text, ref int at, bool isFinal)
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
                return text.Length - at < CsvFields.MaxRecordBytes ? null : Skip(text[at..], $"the object is longer than {CsvFields.MaxRecordBytes} bytes");
            }
        }
        catch (JsonException error)
        {
            return Skip(text[at..], $"invalid JSON in line {_line + error.LineNumber}");
        }

        TableRow row = ToRow(text.Slice(at, (int)reader.BytesConsumed));
        Advance(text, ref at, (int)reader.BytesConsumed);
        return row;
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

    private TableRow ToRow(ReadOnlySpan<byte> json)
    {
        _names.Clear();
        _cells.Clear();
        var reader = new Utf8JsonReader(json, Options);
        reader.Read();
        try
        {
            if (reader.TokenType != JsonTokenType.StartObject)
            {
                return TableRow.Unreadable(_line, json, "a row must be a JSON object");
            }

            if (!TryAddMembers(ref reader, json, ""))
            {
                return TableRow.Unreadable(_line, json, $"the object has over {CsvColumns.MaxColumns} members, or a name of over {MaxNameLength} characters");
            }
        }
        catch (InvalidOperationException)
        {
            return TableRow.Unreadable(_line, json, $"a string is not valid Unicode; {ImportText.EncodingRemedy}");
        }

        if (!_names.SequenceEqual(_lastNames))
        {
            if (_names.Exists(IsCellOfTable))
            {
                return TableRow.Unreadable(_line, json, "the object holds many rows; send an object for each, as pandas writes with orient=\"records\"");
            }

            _lastNames = [.. _names];
        }

        return new TableRow(_line, _lastNames, [.. _cells]);
    }

    // A whole table in one object has times as names, or a time for each row number.
    private static bool IsCellOfTable(string path) => path.Split('.') is [_, _, ..] parts
        && (parts.Any(part => TimeShapes.Of(part) is TimeShape.Epoch or TimeShape.Date or TimeShape.DateAndTime)
            || (parts.Contains("1") && parts.Any(part => ColumnNames.SuggestsTime(ColumnNames.Normalize(part)))));

    private bool TryAddMembers(ref Utf8JsonReader reader, ReadOnlySpan<byte> json, string path)
    {
        while (reader.Read() && reader.TokenType == JsonTokenType.PropertyName)
        {
            string name = path + reader.GetString();
            reader.Read();
            if (_names.Count == CsvColumns.MaxColumns || name.Length > MaxNameLength)
            {
                return false;
            }

            if (reader.TokenType != JsonTokenType.StartObject)
            {
                _names.Add(name);
                _cells.Add(ReadCell(ref reader, json));
            }
            else if (!TryAddMembers(ref reader, json, name + "."))
            {
                return false;
            }
        }

        return true;
    }

    private static TableCell ReadCell(ref Utf8JsonReader reader, ReadOnlySpan<byte> json)
    {
        int start = (int)reader.TokenStartIndex;
        reader.Skip();
        return reader.TokenType switch
        {
            JsonTokenType.Null => TableCell.Empty,
            JsonTokenType.EndArray => new TableCell(json[start..(int)reader.BytesConsumed].ToArray(), CellKind.Array),
            JsonTokenType.Number => new TableCell(reader.ValueSpan.ToArray(), CellKind.Number),
            _ => new TableCell(reader.ValueIsEscaped ? Encoding.UTF8.GetBytes(reader.GetString()!) : reader.ValueSpan.ToArray()),
        };
    }
}
