using System.Buffers;
using System.Globalization;
using System.Text.RegularExpressions;
using Tsdb.Embedded.JsonWriting;
using Tsdb.InfluxQL;
using Tsdb.Model.Schema;
using Tsdb.Model.Text;
using Tsdb.Tables.Batches;

namespace Tsdb.AspNetCore.Endpoints.Influx.Encoders;

/// <summary>Encodes results as CSV tables, separated by empty lines. A table begins with each statement and wherever the columns change.</summary>
/// <remarks>A failed statement is a table with the column <c>error</c>. InfluxDB omits it, so that a failure looks like an empty result.</remarks>
internal sealed partial class CsvEncoder(JsonText output) : ResultEncoder(output)
{
    private static readonly SearchValues<char> Special = SearchValues.Create(",\"\r\n");

    private int _statementId = -1;
    private IReadOnlyList<string>? _columns; // of the statement's current table
    private bool _hasTable;
    private byte[] _nameAndTags = [];

    /// <inheritdoc/>
    public override void WriteError(string message)
    {
        BeginTable(["error"]);
        Output.Raw(Utf8(Quoted(message) + "\n"));
    }

    /// <inheritdoc/>
    public override void WriteLateWarning(string message)
    {
        BeginTable(_columns = ["warning"]);
        Output.Raw(Utf8(Quoted(message) + "\n"));
    }

    /// <inheritdoc/>
    public override void BeginDocument(int statementCount)
    {
    }

    /// <inheritdoc/>
    public override void BeginStatement(StatementPart statement)
    {
        _columns = statement.Id == _statementId ? _columns : null;
        _statementId = statement.Id;
        if (statement.Error is { } error)
        {
            WriteError(error);
        }
    }

    /// <inheritdoc/>
    public override void BeginSeries(SeriesPart part)
    {
        InfluxSeries series = part.Series;
        if (_columns?.SequenceEqual(series.Columns) != true)
        {
            _columns = series.Columns;
            BeginTable(["name", "tags", .. series.Columns]);
        }

        string tags = string.Join(',', from tag in series.Tags where tag.Value.Length > 0 select $"{Escaped(tag.Name)}={Escaped(tag.Value)}");
        _nameAndTags = Utf8($"{Quoted(series.Name ?? "")},{Quoted(tags)}");
    }

    /// <inheritdoc/>
    public override void WriteRows(InfluxSeries series, int start, int end, ResultTimes times)
    {
        int columnCount = series.Columns.Count;
        for (int row = start; row < end; row++)
        {
            Output.Raw(_nameAndTags);
            for (int column = 0; column < columnCount; column++)
            {
                Output.Raw(","u8);
                if (series.HasTime && column == 0)
                {
                    Output.Integer(times.ToInteger(series.TimesNs[row]));
                }
                else
                {
                    WriteCell(series.ColumnOf(column), row);
                }
            }

            Output.Raw("\n"u8);
        }
    }

    /// <summary>Returns true for most strings that need no quotes.</summary>
    public static bool IsPlain(ReadOnlySpan<byte> utf8) => utf8 is [> (byte)' ' and < 0x80, ..] && !utf8.ContainsAny(",\"\r\n"u8);

    private static byte[] Utf8(string text) => System.Text.Encoding.UTF8.GetBytes(text);

    private static string Quoted(string text) => text.AsSpan().ContainsAny(Special) || (text.Length > 0 && char.IsWhiteSpace(text[0]))
        ? DoubleQuotes.Around(text)
        : text;

    private static string Escaped(string text) => TagSeparator().Replace(text, @"\$0");

    // Turns 1.5e-07 into 0.00000015. An exponent is never small enough to put the point between the digits.
    private static string WithoutExponent(string number)
    {
        string[] parts = number.TrimStart('-').Split('e');
        string digits = parts[0].Replace(".", "", StringComparison.Ordinal);
        int exponent = int.Parse(parts[1], CultureInfo.InvariantCulture);
        return (number[0] == '-' ? "-" : "") + (exponent < 0 ? "0." + new string('0', -exponent - 1) + digits : digits.PadRight(exponent + 1, '0'));
    }

    private void BeginTable(IEnumerable<string> columns)
    {
        Output.Raw(Utf8((_hasTable ? "\n" : "") + string.Join(',', columns.Select(Quoted)) + "\n"));
        _hasTable = true;
    }

    private void WriteCell(in ColumnVector cells, int row)
    {
        if (cells.TypeAt(row) == FieldType.Text)
        {
            ReadOnlySpan<byte> utf8 = cells.TextAt(row);
            Output.Raw(IsPlain(utf8) ? utf8 : Utf8(Quoted(System.Text.Encoding.UTF8.GetString(utf8))));
            return;
        }

        FieldValue value = cells[row];
        Span<byte> text = Output.GetSpan(ScalarText.MaxBytes);
        text = text[..ScalarText.Format(value, text)];
        if (value.IsNumber && text.Contains((byte)'e'))
        {
            Output.Raw(Utf8(WithoutExponent(System.Text.Encoding.ASCII.GetString(text))));
        }
        else
        {
            Output.Advance(text.Length);
        }
    }

    [GeneratedRegex("[, =]")]
    private static partial Regex TagSeparator();
}
