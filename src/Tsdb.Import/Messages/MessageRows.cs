using System.Text;
using System.Text.Json;
using System.Text.RegularExpressions;
using Tsdb.Import.Tables.Sources;

namespace Tsdb.Import.Messages;

/// <summary>Finds the rows of a message that is JSON or a bare value.</summary>
internal static partial class MessageRows
{
    private const string ValueName = "value";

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
                return OfValue(isQuoted ? Encoding.UTF8.GetBytes(JsonElement.Parse(payload.Span).GetString()!) : payload, field);
            }

            List<TableRow> rows = [.. new JsonRows(options).Of(payload.ToArray(), line: 1)];
            return field is null ? rows : rows.ConvertAll(row => row with { Names = Array.ConvertAll(row.Names, name => NameBelow(field, name)) });
        }
        catch (JsonException error)
        {
            // Firmware prints a failed reading as C does.
            string text = Encoding.UTF8.GetString(payload.Span);
            string repaired = StringOrNotFinite().Replace(text, match => match.ValueSpan[0] == '"' ? match.Value : "null");
            return repaired != text
                ? Of(Encoding.UTF8.GetBytes(repaired), field, options)
                : Unreadable($"the JSON is invalid or nested too deeply in line {error.LineNumber + 1} at byte {error.BytePositionInLine + 1}");
        }
        catch (InvalidOperationException)
        {
            return Unreadable("the string is not valid Unicode");
        }
        catch (TableQuestionException)
        {
            return Unreadable("several members of the JSON hold rows; add ?rows=NAME to the pattern");
        }

        List<TableRow> Unreadable(string reason) => [TableRow.Unreadable(1, payload.Span, reason)];
    }

    public static List<TableRow> OfValue(ReadOnlyMemory<byte> text, string? field) => [new TableRow(1, [field ?? ValueName], [new TableCell(text)])];

    // "[INFO] started" is text.
    private static bool IsJson(ReadOnlySpan<byte> payload) =>
        payload is [(byte)'{', ..] or [(byte)'[', .., (byte)']'] || (payload is [(byte)'[', .. var rest] && rest.TrimStart(" \t\r\n"u8) is [(byte)'{', ..]);

    private static string NameBelow(string field, string name) =>
        name == ValueName ? field : ColumnNames.IsReadingTime(ColumnNames.Normalize(name)) ? name : $"{field}.{name}";

    [GeneratedRegex("""(?>"(?>[^"\\]+|\\.?)*"?)|-?\b(?i:nan|inf|infinity)\b""", RegexOptions.Singleline)]
    private static partial Regex StringOrNotFinite();
}
