using System.Text;
using System.Text.Json;
using Tsdb.Ingest.Importing.Tables.Sources;

namespace Tsdb.Ingest.Messages;

/// <summary>Finds the rows of a message that is JSON or a bare value.</summary>
internal static class MessageRows
{
    private const string ValueName = "value";

    public static bool IsJson(ReadOnlySpan<byte> payload) => payload is [(byte)'{' or (byte)'[', ..];

    /// <param name="payload">Valid UTF-8 without surrounding blanks.</param>
    /// <param name="field">See <see cref="TopicMatch.Field"/>.</param>
    /// <param name="options">Says which arrays are columns.</param>
    public static List<TableRow> Of(ReadOnlyMemory<byte> payload, string? field, SourceOptions options)
    {
        try
        {
            if (!IsJson(payload.Span))
            {
                bool isQuoted = payload.Span is [(byte)'"', .., (byte)'"'];
                return [new TableRow(1, [field ?? ValueName], [new(isQuoted ? Encoding.UTF8.GetBytes(JsonElement.Parse(payload.Span).GetString()!) : payload)])];
            }

            List<TableRow> rows = [.. new JsonRows(options).Of(payload.ToArray(), line: 1)];
            return field is null ? rows : rows.ConvertAll(row => row with { Names = Array.ConvertAll(row.Names, name => NameBelow(field, name)) });
        }
        catch (Exception error) when (error is JsonException or InvalidOperationException)
        {
            string position = error is JsonException json ? $" in line {json.LineNumber + 1} at byte {json.BytePositionInLine + 1}" : "";
            return [TableRow.Unreadable(1, payload.Span, $"the JSON is invalid{position}")];
        }
        catch (TableQuestionException)
        {
            return [TableRow.Unreadable(1, payload.Span, "several members of the JSON hold rows; add ?rows=NAME to the pattern")];
        }
    }

    private static string NameBelow(string field, string name) =>
        name == ValueName ? field : ColumnNames.IsReadingTime(ColumnNames.Normalize(name)) ? name : $"{field}.{name}";
}
