using System.Globalization;
using System.Text;
using Tsdb.InfluxQL.Statements;
using Tsdb.Model.Labels;
using Tsdb.Model.Schema;
using Tsdb.Tool.Sending;

namespace Tsdb.Tool.Migrating;

/// <summary>Formats the rows of a slice as line protocol, and reports the values that a line cannot hold.</summary>
internal sealed class RowLines(Slice slice, MigrationLog log)
{
    private const int ChunkChars = 1 << 18;
    private const int LineChars = 1 << 14; // a row merges the fields of many writes, so as one line it could exceed the server's limit

    private readonly StringBuilder _text = new();
    private readonly HashSet<object?> _reportedFields = [];
    private SeriesHeader? _series;
    private string? _key; // null if a line cannot express it
    private (int Index, string? Key, bool IsUnsigned)[] _columns = [];
    private int _lineCount;
    private int _valueCount;

    public bool IsEmpty => _text.Length == 0;

    public bool IsFull => _text.Length >= ChunkChars;

    public void Add(SeriesHeader series, object?[] row)
    {
        if (!ReferenceEquals(series, _series))
        {
            Start(series);
        }

        int start = _text.Length;
        foreach ((int index, string? key, bool isUnsigned) in _columns)
        {
            if (row[index] is not { } value)
            {
                continue;
            }

            if (_key is null || key is null || value is InvalidText || (value is double number && !double.IsFinite(number)))
            {
                Report(series, index, row[0]);
                continue;
            }

            if (_text.Length - start + (value is string text ? text.Length : 0) > LineChars)
            {
                start = EndLine(start, row[0]);
            }

            (_text.Length == start ? _text.Append(_key).Append(' ') : _text.Append(',')).Append(key).Append('=');
            Append(value, isUnsigned);
            _valueCount++;
        }

        EndLine(start, row[0]);
    }

    /// <summary>Removes and returns the lines so far.</summary>
    public TextChunk Take()
    {
        var chunk = TextChunk.Copy(System.Text.Encoding.UTF8.GetBytes(_text.ToString()), _lineCount, _valueCount);
        _text.Length = _lineCount = _valueCount = 0;
        return chunk;
    }

    private static string KeyOf(SeriesHeader series) =>
        LineText.SeriesKey($"{series.Name}", series.Tags.Chunk(2).Select(tag => new Label($"{tag[0]}", $"{tag[1]}")));

    private void Start(SeriesHeader series)
    {
        bool isWritable = LineSyntax.IsMeasurement(slice.Measurement) && series.Tags.Chunk(2)
            .All(tag => tag[1] is "" || (tag is [string key, string value] && LineSyntax.IsTagKey(key) && LineSyntax.IsTagValue(value)));
        (_series, _key) = (series, isWritable ? KeyOf(series) : null);
        _columns =
        [
            .. from index in Enumerable.Range(1, series.Columns.Length - 1)
               let name = $"{series.Columns[index]}"
               where slice.Fields.Contains(name) // the survey has reported the others, or the comparison finds them as new
               select (index, LineSyntax.IsKey(name) ? LineSyntax.EscapeName(name) : null, slice.Fields[name].All(type => type != "integer")),
        ];
    }

    // MessagePack encodes the signed and unsigned integers below 128 alike.
    private void Append(object value, bool isUnsigned) => _ = value switch
    {
        double number => _text.Append(CultureInfo.InvariantCulture, $"{number}"),
        long or ulong => _text.Append(CultureInfo.InvariantCulture, $"{value}").Append(isUnsigned || value is ulong ? 'u' : 'i'),
        bool flag => _text.Append(flag ? "true" : "false"),
        _ => _text.Append(LineSyntax.Quote((string)value)),
    };

    private int EndLine(int start, object? timeNs)
    {
        if (_text.Length > start)
        {
            _text.Append(CultureInfo.InvariantCulture, $" {timeNs}\n");
            _lineCount++;
        }

        return _text.Length;
    }

    private void Report(SeriesHeader series, int column, object? timeNs)
    {
        if (_reportedFields.Add(series.Columns[column]))
        {
            log.Fail($"{slice.Policy.Path}: line protocol cannot express a name or the value of the field {series.Columns[column]} "
                + $"of {KeyOf(series)} at {timeNs}.");
        }
    }
}
