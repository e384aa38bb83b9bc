using System.Text.Json;
using Spectre.Console;
using Tsdb.Tool.Display;

namespace Tsdb.Tool.Querying;

/// <summary>Prints an InfluxQL response, chunked or not, as one table for each run of series with the same tag keys and columns. Single use.</summary>
/// <remarks>The measurement is a column if a statement has several, or has more than a page of rows, so that further measurements may follow.</remarks>
/// <param name="reader">The response.</param>
/// <param name="console">The output; null to only look for an error.</param>
/// <param name="warn">Gets the messages of each statement, after its tables.</param>
internal sealed class InfluxTables(JsonStreamReader reader, IAnsiConsole? console, Action<IEnumerable<string>> warn)
{
    private readonly List<(Series Series, string[]? Row)> _firstPage = []; // a null row starts a series
    private readonly List<string> _messages = [];
    private long _firstPageChars;
    private bool _isLong;
    private TableWriter? _table;
    private string[] _header = [];
    private string[] _keys = [];
    private string? _error;

    /// <summary>Reads the whole response, and returns its first error, if any. A statement can fail although the status is 200.</summary>
    public async Task<string?> PrintAsync()
    {
        bool isPartial = false;
        do
        {
            await foreach (string member in reader.MembersAsync())
            {
                if (member != "results")
                {
                    await ReadErrorOrSkipAsync(member);
                    continue;
                }

                await foreach (long _ in reader.ItemsAsync())
                {
                    isPartial = await ReadStatementAsync();
                }
            }
        }
        while (await reader.HasDocumentAsync());

        return _error ?? (isPartial ? throw new EndOfStreamException("The response is truncated.") : null);
    }

    // Numbers keep their text, because a double cannot hold every integer.
    private static string TextOf(JsonElement cell) => cell.ValueKind is JsonValueKind.String or JsonValueKind.Null ? cell.GetString() ?? "" : cell.GetRawText();

    private static string[] TextsOf(JsonElement array) => [.. array.EnumerateArray().Select(TextOf)];

    // Returns true if the statement continues in the next chunk.
    private async Task<bool> ReadStatementAsync()
    {
        bool isPartial = false;
        await foreach (string member in reader.MembersAsync())
        {
            switch (member)
            {
                case "series" when console is not null:
                    await foreach (long _ in reader.ItemsAsync())
                    {
                        await ReadSeriesAsync();
                    }

                    break;
                case "messages" when console is not null:
                    _messages.AddRange([.. (await reader.ReadAsync()).EnumerateArray().Select(message => $"{message.GetProperty("text")}").Except(_messages)]);
                    break;
                case "partial":
                    isPartial = (await reader.ReadAsync()).ValueKind == JsonValueKind.True;
                    break;
                default:
                    await ReadErrorOrSkipAsync(member);
                    break;
            }
        }

        if (!isPartial)
        {
            EndStatement();
        }

        return isPartial;
    }

    private async Task ReadErrorOrSkipAsync(string member)
    {
        if (member == "error" && _error is null)
        {
            _error = TextOf(await reader.ReadAsync());
            _firstPage.Clear();
        }
        else
        {
            await reader.SkipAsync();
        }
    }

    private async Task ReadSeriesAsync()
    {
        var series = new Series("", [], []);
        await foreach (string member in reader.MembersAsync())
        {
            switch (member)
            {
                case "name":
                    series = series with { Name = TextOf(await reader.ReadAsync()) };
                    break;
                case "tags":
                    series = series with { Tags = [.. (await reader.ReadAsync()).EnumerateObject().Select(tag => (tag.Name, TextOf(tag.Value)))] };
                    break;
                case "columns":
                    series = series with { Columns = TextsOf(await reader.ReadAsync()) };
                    Add(series, row: null);
                    break;
                case "values":
                    await foreach (long _ in reader.ItemsAsync())
                    {
                        Add(series, TextsOf(await reader.ReadAsync()));
                    }

                    break;
                default:
                    await reader.SkipAsync();
                    break;
            }
        }
    }

    private void Add(Series series, string[]? row)
    {
        // Each series adds an entry besides its rows.
        if (!_isLong && TableWriter.IsFull(_firstPage.Count / 2, _firstPageChars))
        {
            _isLong = true;
            PrintFirstPage();
        }

        if (_isLong)
        {
            Print(series, row, showsName: series.Name.Length > 0);
            return;
        }

        _firstPage.Add((series, row));
        _firstPageChars += (row ?? [.. series.Columns, .. series.Tags.Select(tag => tag.Value)]).Sum(cell => cell.Length + 1L);
    }

    private void PrintFirstPage()
    {
        bool hasSeveral = _firstPage.Exists(entry => entry.Series.Name != _firstPage[0].Series.Name);
        _firstPage.ForEach(entry => Print(entry.Series, entry.Row, showsName: _isLong ? entry.Series.Name.Length > 0 : hasSeveral));
        _firstPage.Clear();
    }

    private void Print(Series series, string[]? row, bool showsName)
    {
        if (row is not null)
        {
            _table!.Add(Style.Plain, [.. _keys, .. row]);
            return;
        }

        (string Name, string Value)[] keys = showsName ? [("name", series.Name), .. series.Tags] : series.Tags;
        _keys = Array.ConvertAll(keys, key => key.Value);
        string[] header = [.. keys.Select(key => key.Name), .. series.Columns];
        if (_table is null || !header.SequenceEqual(_header))
        {
            _table?.Finish();
            (_table, _header) = (new TableWriter(console!, header), header);
        }
    }

    private void EndStatement()
    {
        PrintFirstPage();
        _table?.Finish();
        warn(_messages);
        _messages.Clear();
        (_table, _isLong, _firstPageChars) = (null, false, 0);
    }

    private sealed record Series(string Name, (string Name, string Value)[] Tags, string[] Columns);
}
