using System.Runtime.InteropServices;
using System.Text.Json;
using Tsdb.Import.Lines;

namespace Tsdb.Import.Tables.Sources;

/// <summary>Turns the JSON values of one table into rows. Nested members are named by their path. Not thread-safe.</summary>
internal sealed class JsonRows(SourceOptions options)
{
    // Further and longer members of an envelope go only into its first row, or a small body could demand much storage.
    private const int MaxRepeatedCells = 100;
    private const int MaxRepeatedBytes = 256;

    private static readonly JsonDocumentOptions Syntax = new() { AllowTrailingCommas = true };

    private string[] _lastNames = [];
    private string[]? _header; // of an array of arrays
    private bool _isFirst = true;

    /// <summary>Returns the rows of a valid JSON value that starts in a line.</summary>
    public IEnumerable<TableRow> Of(byte[] json, long line)
    {
        using var document = JsonDocument.Parse(json, Syntax);
        var lines = new LineCounter(json, line);
        using IEnumerator<TableRow> rows = Read(document.RootElement, lines).GetEnumerator();
        for (string? fault = null; fault is null;)
        {
            try
            {
                if (!rows.MoveNext())
                {
                    yield break;
                }
            }
            catch (Exception error) when (error is FormatException or InvalidOperationException)
            {
                fault = error is FormatException ? error.Message : $"a string is not valid Unicode; {ImportText.EncodingRemedy}";
            }

            yield return fault is null ? rows.Current : TableRow.Unreadable(lines.Line, json, $"{fault}{lines.Rest}");
        }
    }

    // A whole table in one object has a time for each row number.
    private static bool IsCellOfTable(string path) =>
        path.EndsWith(".1", StringComparison.Ordinal) && path.Split('.') is [.., var column, _] && ColumnNames.SuggestsTime(ColumnNames.Normalize(column));

    private IEnumerable<TableRow> Read(JsonElement value, LineCounter lines)
    {
        bool isHeader = _isFirst && JsonEnvelope.AreNames(value);
        (_header, _isFirst) = (isHeader ? JsonEnvelope.NamesOf(value) : _header, false);
        IEnumerable<JsonElement> objects = value.ValueKind switch
        {
            JsonValueKind.Array when value.EnumerateArray().All(element => element.ValueKind == JsonValueKind.Object) => value.EnumerateArray(),
            JsonValueKind.Array or JsonValueKind.Object => isHeader ? [] : [value],
            _ => throw new FormatException("a row must be a JSON object"),
        };
        foreach (TableRow row in objects.SelectMany(one => Read(JsonEnvelope.MembersOf(one, _header), [], isNested: false, lines)))
        {
            yield return row;
        }
    }

    private IEnumerable<TableRow> Read(List<JsonMember> members, List<(string Name, TableCell Cell)> around, bool isNested, LineCounter lines)
    {
        bool isRow = isNested && members.Exists(member => member.Length > 0) && members.Exists(member => member.IsTimeOfReading);
        if (isRow || JsonEnvelope.Find(members, options) is not { } envelope)
        {
            yield return RowOf(members, around, lines);
            yield break;
        }

        around = [.. CellsOf(envelope.Others), .. around];
        List<(string Name, TableCell Cell)> repeated = [.. around.Where(one => one.Cell.Text.Length <= MaxRepeatedBytes).Take(MaxRepeatedCells)];
        foreach (List<JsonMember> row in envelope.Rows)
        {
            foreach (TableRow inner in Read(row, around, isNested: true, lines))
            {
                yield return inner;
            }

            around = repeated;
        }
    }

    private List<(string Name, TableCell Cell)> CellsOf(List<JsonMember> members) =>
        JsonMembers.Expand(members, options.IsColumn).ConvertAll(member => (member.Path, member.ToCell()));

    private TableRow RowOf(List<JsonMember> members, List<(string Name, TableCell Cell)> around, LineCounter lines)
    {
        if (members.Exists(member => member.Length < 0 && IsCellOfTable(member.Path)))
        {
            throw new FormatException("the object holds many rows; send an object for each, as pandas writes with orient=\"records\"");
        }

        List<(string Name, TableCell Cell)> own = CellsOf(members);
        lines.MoveTo(members, isInEnvelope: around.Count > 0);
        (var names, var cells) = (new string[own.Count + around.Count], new TableCell[own.Count + around.Count]);
        for (int i = 0; i < names.Length; i++)
        {
            (names[i], cells[i]) = i < own.Count ? own[i] : (NameOfOuter(around[i - own.Count].Name), around[i - own.Count].Cell);
        }

        _lastNames = names.SequenceEqual(_lastNames) ? _lastNames : names;
        return new TableRow(lines.Line, _lastNames, cells) { EnvelopeCells = around.Count };

        // Some row may lack its own member of that name, so the name must not depend on this one alone.
        string NameOfOuter(string name) =>
            own.Exists(one => one.Name == name) || _lastNames.Contains($"envelope.{name}") ? $"envelope.{name}" : name;
    }

    /// <summary>Finds the line of each row within a value.</summary>
    private sealed class LineCounter(byte[] json, long firstLine)
    {
        private int _offset;

        public long Line { get; private set; } = firstLine;

        /// <summary>What an error at this point leaves unread, as the end of a sentence.</summary>
        public string Rest { get; private set; } = "";

        public void MoveTo(List<JsonMember> row, bool isInEnvelope)
        {
            bool isLater = Rest.Length > 0 || isInEnvelope;
            Rest = "; the further rows of its object were not read";
            if (isLater && row.Count > 0 && json.AsSpan().Overlaps(JsonMarshal.GetRawUtf8Value(row[^1].Value), out int offset) && offset > _offset)
            {
                (Line, _offset) = (Line + json.AsSpan(_offset..offset).Count((byte)'\n'), offset);
            }
        }
    }
}
