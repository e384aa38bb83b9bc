using System.Globalization;
using Tsdb.AspNetCore.Json;
using Tsdb.AspNetCore.Transport.Requests;
using Tsdb.Embedded.JsonWriting;
using Tsdb.Import.Csv;
using Tsdb.Import.JsonLines;
using Tsdb.Model.Labels;
using Tsdb.Model.Text;
using Tsdb.Model.Time;
using Tsdb.Query.Results;

namespace Tsdb.AspNetCore.Endpoints.Export;

/// <summary>Writes one CSV row per sample, with label, value and timestamp columns.</summary>
internal sealed class CsvWriter : ISampleWriter
{
    public const string Type = "text/csv";

    private const string Value = "__value__";
    private const string Timestamp = "__timestamp__";
    private const int MaxCellBytes = 40; // a value or a timestamp, plus a comma
    private const int MaxLabelColumns = CsvColumns.MaxColumns - 3; // besides the value, the timestamp and the typed value
    private const int MaxCellsPerWrite = 1 << 20;

    private readonly (string Name, TimeFormat? Time)[] _columns;
    private readonly ILookup<string, int> _labelColumns;
    private readonly int[] _sampleColumns; // those of values and timestamps
    private readonly byte[] _commas;
    private readonly bool _hasHeader;
    private readonly bool _isForSpreadsheet;
    private (int Column, byte[]? Text)[] _cells = []; // of the current series, in order, without the empty ones; a sample's have no text

    private CsvWriter((string Name, TimeFormat? Time)[] columns, bool hasHeader, bool isForSpreadsheet)
    {
        _columns = columns;
        _sampleColumns = [.. Enumerable.Range(0, columns.Length).Where(index => columns[index].Name is Value or Timestamp)];
        _labelColumns = Enumerable.Range(0, columns.Length).Except(_sampleColumns).ToLookup(index => columns[index].Name);
        _commas = [.. Enumerable.Repeat((byte)',', columns.Length)];
        _hasHeader = hasHeader;
        _isForSpreadsheet = isForSpreadsheet;
    }

    /// <inheritdoc/>
    public int MaxSamplesPerWrite => Math.Max(1, MaxCellsPerWrite / _columns.Length);

    /// <inheritdoc/>
    public string ContentType => Type;

    /// <inheritdoc/>
    public long ResolutionNs => _columns.Min(column => column.Time?.ResolutionNs) ?? 1;

    /// <summary>Creates a writer for the requested columns, in VictoriaMetrics syntax: <c>__name__,job,__value__,__timestamp__:unix_s</c>.</summary>
    /// <exception cref="RequestException">A timestamp format is unknown.</exception>
    public static CsvWriter Of(string format, bool hasHeader, bool isForSpreadsheet) => new([.. format.Split(',').Select(Column)], hasHeader, isForSpreadsheet);

    /// <summary>Creates a writer with a header row and a column for each label, the value and the timestamp.</summary>
    /// <exception cref="RequestException">An import could not read that many columns.</exception>
    public static CsvWriter Of(IReadOnlyList<string> labelNames, bool isForSpreadsheet) => labelNames.Count > MaxLabelColumns
        ? throw new RequestException(
            StatusCodes.Status400BadRequest,
            $"The series have {labelNames.Count} label names, and CSV has columns for at most {MaxLabelColumns}: export JSON lines, or select fewer series.")
        : new([.. labelNames.Append(Value).Select(name => (name, (TimeFormat?)null)), Column(Timestamp + ":rfc3339")], hasHeader: true, isForSpreadsheet);

    /// <inheritdoc/>
    public bool CanExpress(LabelSet series) => series.All(label => label.Name is not (Value or Timestamp or TypedLine.Column)
        && label.Name == CsvFields.ToName(label.Name) && !label.Value.Contains("\r\n", StringComparison.Ordinal));

    /// <inheritdoc/>
    public void Begin(JsonOutput output)
    {
        if (_hasHeader)
        {
            output.Raw(System.Text.Encoding.UTF8.GetBytes(string.Join(',', _columns.Select(column => Cell(column.Name))) + "\n"));
        }
    }

    /// <inheritdoc/>
    public void BeginSeries(ReadOnlySpan<byte> labels) =>
        _cells = CellsOf(LabelSet.FromTrusted(labels).Select(label => (label.Name, Cell(label.Value))));

    /// <inheritdoc/>
    public void Write(JsonText output, ReadOnlySpan<long> timestampsNs, ReadOnlySpan<double> values)
    {
        for (int i = 0; i < values.Length; i++)
        {
            WriteRow(output, _cells, timestampsNs[i], values[i]);
        }
    }

    /// <inheritdoc/>
    public void WriteTyped(JsonText output, long timestampNs, ReadOnlySpan<byte> line) =>
        WriteRow(output, CellsOf([(TypedLine.Column, Quoted(System.Text.Encoding.UTF8.GetString(line)))]), timestampNs, value: null);

    /// <summary>Returns a writer that has the column of typed values.</summary>
    public CsvWriter WithTypedColumn() =>
        _columns.Any(column => column.Name == TypedLine.Column) ? this : new([.. _columns, Column(TypedLine.Column)], _hasHeader, _isForSpreadsheet);

    private static (string Name, TimeFormat? Time) Column(string text)
    {
        if (text.Split(':') is not [Timestamp, .. var format])
        {
            return (text, null);
        }

        return (Timestamp, format switch
        {
            [] or ["unix_ms"] => Unix(Timestamps.NsPerMillisecond),
            ["unix_s"] => Unix(Timestamps.NsPerSecond),
            ["unix_ns"] => Unix(1),
            ["rfc3339"] => new TimeFormat(Timestamps.NsPerMillisecond, DateText),
            _ => throw RequestException.InvalidParameter(
                "format", $"unknown timestamp format in {text}: {Timestamp} accepts :unix_s, :unix_ms, :unix_ns or :rfc3339"),
        });
    }

    private static TimeFormat Unix(long unitNs) =>
        new(unitNs, timestampNs => ((timestampNs / unitNs) - (timestampNs % unitNs < 0 ? 1 : 0)).ToString(CultureInfo.InvariantCulture));

    private static string DateText(long timestampNs) =>
        Timestamps.ToDateTimeOffset(timestampNs).ToString("yyyy-MM-dd'T'HH:mm:ss.FFF'Z'", CultureInfo.InvariantCulture);

    private static void WriteAscii(JsonText output, string text)
    {
        Span<byte> buffer = output.GetSpan(MaxCellBytes);
        System.Text.Encoding.ASCII.TryGetBytes(text, buffer, out int length);
        output.Advance(length);
    }

    private (int Column, byte[]? Text)[] CellsOf(IEnumerable<(string Name, string Text)> named) =>
    [
        .. named.SelectMany(cell => _labelColumns[cell.Name], (cell, column) => (Column: column, Text: (byte[]?)System.Text.Encoding.UTF8.GetBytes(cell.Text)))
            .Concat(_sampleColumns.Select(column => (Column: column, Text: (byte[]?)null))).OrderBy(cell => cell.Column),
    ];

    // Series with different label names leave most cells empty, so those are written in runs.
    private void WriteRow(JsonText output, (int Column, byte[]? Text)[] cells, long timestampNs, double? value)
    {
        int position = 0;
        foreach ((int column, byte[]? text) in cells)
        {
            output.Raw(_commas.AsSpan(position..column));
            position = column;
            if (text is not null)
            {
                output.Raw(text);
            }
            else if (_columns[column].Time is { } time)
            {
                WriteAscii(output, time.Format(timestampNs));
            }
            else if (value is { } number)
            {
                PrometheusNumber.TryFormat(number, output.GetSpan(MaxCellBytes), out int length);
                output.Advance(length);
            }
        }

        output.Raw(_commas.AsSpan(position..^1));
        output.Raw("\n"u8);
    }

    private string Cell(string text) => Quoted(SpreadsheetText.Escape(text, _isForSpreadsheet));

    // The importer trims whitespace around unquoted cells.
    private static string Quoted(string text) => text.AsSpan().IndexOfAny("\",\r\n") < 0 && text.AsSpan().Trim(" \t").Length == text.Length
        ? text
        : DoubleQuotes.Around(text);

    private sealed record TimeFormat(long ResolutionNs, Func<long, string> Format);
}
