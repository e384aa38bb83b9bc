using System.Globalization;
using System.Net;
using System.Text.Json;
using Tsdb.Model.Errors;
using Tsdb.Model.Records;

namespace Tsdb.Model.Operations;

/// <summary>Reads a response of <c>/api/v3/query_sql</c> in the format <c>typed</c>, for the client and the tool. Not thread-safe.</summary>
/// <remarks>Each line is JSON: an object with the columns, an array for each row, and an object with the warnings and hints, or an error.</remarks>
/// <param name="body">The response; the caller disposes it.</param>
internal sealed class SqlResponseReader(Stream body)
{
    public const string Path = "api/v3/query_sql";
    public const string Format = "typed";
    public const string MediaType = "application/jsonl";

    private const long DayNs = TimeSpan.TicksPerDay * TimeSpan.NanosecondsPerTick;

    private byte[] _buffer = new byte[64 << 10];
    private Memory<byte> _unread; // a part of the buffer
    private Column[]? _columns;
    private RecordTable _header = new([], [], []); // has no rows
    private bool _isComplete;

    /// <summary>Returns true if an error is due to the query, and not to the permissions or the state of the server.</summary>
    public static bool IsQueryError(HttpStatusCode status, string? errorType) =>
        status is HttpStatusCode.BadRequest or HttpStatusCode.NotFound or HttpStatusCode.UnprocessableEntity || errorType == "timeout";

    /// <summary>Returns the next part, or null after the last. The first has the columns, but no rows.</summary>
    /// <exception cref="TsdbException">The query failed.</exception>
    /// <exception cref="IOException">The response is incomplete.</exception>
    /// <exception cref="FormatException">The response is malformed.</exception>
    public async Task<RecordPart?> ReadAsync(CancellationToken cancellationToken)
    {
        if (_isComplete)
        {
            return null;
        }

        await ReceiveLineAsync(cancellationToken).ConfigureAwait(false);
        try
        {
            return _columns is not null && HasRow() ? ReadRows(_columns) : ReadObject();
        }
        catch (Exception error) when (error is JsonException or InvalidOperationException or KeyNotFoundException or OverflowException)
        {
            throw new FormatException($"The response is malformed: {error.Message}", error);
        }
    }

    private static Column[] ColumnsOf(JsonElement columns) =>
    [
        .. columns.EnumerateArray().Select(column => new Column(
            $"{column.GetProperty("name")}",
            new ResultColumnType($"{column.GetProperty("type")}")
            {
                PlainName = column.TryGetProperty("plain", out JsonElement plain) ? plain.GetString() : null,
                Scale = column.TryGetProperty("scale", out JsonElement scale) ? Math.Clamp(scale.GetInt32(), 0, ResultColumnType.AnyScale) : null,
                HasZone = column.TryGetProperty("zone", out _),
            },
            column.TryGetProperty("fields", out JsonElement fields) ? ColumnsOf(fields) : [])),
    ];

    private static object? CellOf(JsonElement cell, Column column) => cell.ValueKind == JsonValueKind.Null ? null : column.Type.Name switch
    {
        "float" => cell.ValueKind == JsonValueKind.String ? double.Parse(cell.GetString()!, CultureInfo.InvariantCulture) : cell.GetDouble(),
        "integer" => cell.GetInt64(),
        "unsigned" => cell.GetUInt64(),
        "boolean" => cell.GetBoolean(),
        "string" => cell.GetString(),
        "timestamp" => TimestampOf(cell.GetString()),
        "date" => TimeCell.Date(checked((long)(Int128.Parse(cell.GetString()!, CultureInfo.InvariantCulture) / DayNs))),
        "duration" => TimeCell.Duration(Integer(cell.GetString())),
        "struct" => MembersOf(cell, column.Fields),
        _ => throw new TsdbSqlException($"The column \"{column.Name}\" has the type {column.Type.Name}, which needs a newer client."),
    };

    private static Dictionary<string, object?> MembersOf(JsonElement cell, Column[] fields) =>
        fields.ToDictionary(field => field.Name, field => CellOf(cell.GetProperty(field.Name), field));

    // A time with a zone is followed by its offset, so a client needs no time zone data.
    private static TimeCell TimestampOf(ReadOnlySpan<char> text) => text.IndexOf(' ') is >= 0 and var space
        ? TimeCell.Timestamp(Integer(text[..space]), checked((int)Integer(text[space..])))
        : TimeCell.Timestamp(Integer(text));

    private static long Integer(ReadOnlySpan<char> text) => long.Parse(text, CultureInfo.InvariantCulture);

    private RecordPart ReadObject()
    {
        var line = JsonElement.Parse(TakeLine().Span);
        if (line.TryGetProperty("error", out JsonElement error))
        {
            throw IsQueryError((HttpStatusCode)line.GetProperty("status").GetInt32(), line.GetProperty("errorType").GetString())
                ? new TsdbSqlException($"{error}") { ErrorCode = QueryErrors.CodeOf($"{error}") }
                : new UnavailableException($"{error}", TimeSpan.FromSeconds(1));
        }

        if (_columns is not null)
        {
            _isComplete = true;
            return new RecordPart([], Strings(line.GetProperty("warnings"))) { Hints = Optional("hints") };
        }

        _columns = ColumnsOf(line.GetProperty("columns"));
        _header = new RecordTable([], [.. _columns.Select(column => column.Name)], []) { Types = [.. _columns.Select(column => column.Type)] };
        return new RecordPart([_header], Optional("warnings")) { Hints = Optional("hints") };

        string[] Optional(string name) => line.TryGetProperty(name, out JsonElement array) ? Strings(array) : [];

        static string[] Strings(JsonElement array) => [.. array.EnumerateArray().Select(item => $"{item}")];
    }

    private RecordPart ReadRows(Column[] columns)
    {
        List<object?[]> rows = [];
        while (HasRow())
        {
            using var line = JsonDocument.Parse(TakeLine());
            if (line.RootElement.GetArrayLength() != columns.Length)
            {
                throw new JsonException($"A row does not have {columns.Length} values.");
            }

            object?[] row = new object?[columns.Length];
            for (int i = 0; i < row.Length; i++)
            {
                row[i] = CellOf(line.RootElement[i], columns[i]);
            }

            rows.Add(row);
        }

        return new RecordPart([_header with { Rows = rows }], []);
    }

    private bool HasRow() => _unread.Span is [(byte)'[', ..] && _unread.Span.Contains((byte)'\n');

    private ReadOnlyMemory<byte> TakeLine()
    {
        Memory<byte> line = _unread[.._unread.Span.IndexOf((byte)'\n')];
        _unread = _unread[(line.Length + 1)..];
        return line;
    }

    private async Task ReceiveLineAsync(CancellationToken cancellationToken)
    {
        int searched = 0;
        while (!_unread.Span[searched..].Contains((byte)'\n'))
        {
            searched = _unread.Length;
            if (searched == _buffer.Length)
            {
                _buffer = new byte[checked(searched * 2)];
            }

            _unread.CopyTo(_buffer);
            int count = await body.ReadAsync(_buffer.AsMemory(searched), cancellationToken).ConfigureAwait(false);
            _unread = count > 0 ? _buffer.AsMemory(0, searched + count) : throw new EndOfStreamException("The response ends before its last line.");
        }
    }

    private sealed record Column(string Name, ResultColumnType Type, Column[] Fields);
}
