using System.Globalization;
using Tsdb.AspNetCore.Json;
using Tsdb.AspNetCore.Transport.Requests;
using Tsdb.Embedded.JsonWriting;
using Tsdb.Ingest.Importing.Csv;
using Tsdb.Ingest.Importing.JsonLines;
using Tsdb.Model.Labels;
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

    private readonly (string Name, TimeFormat? Time)[] _columns;
    private readonly bool _hasHeader;
    private readonly bool _isForSpreadsheet;
    private byte[][] _cells = []; // the label cells of the current series

    private CsvWriter((string Name, TimeFormat? Time)[] columns, bool hasHeader, bool isForSpreadsheet)
    {
        _columns = columns;
        _hasHeader = hasHeader;
        _isForSpreadsheet = isForSpreadsheet;
    }

    /// <inheritdoc/>
    public string ContentType => Type;

    /// <inheritdoc/>
    public long ResolutionNs => _columns.Min(column => column.Time?.ResolutionNs) ?? 1;

    /// <summary>Creates a writer for the requested columns, in VictoriaMetrics syntax: <c>__name__,job,__value__,__timestamp__:unix_s</c>.</summary>
    /// <exception cref="RequestException">A timestamp format is unknown.</exception>
    public static CsvWriter Of(string format, bool hasHeader, bool isForSpreadsheet) => new([.. format.Split(',').Select(Column)], hasHeader, isForSpreadsheet);

    /// <summary>Creates a writer with a header row and a column for each label, the value and the timestamp.</summary>
    public static CsvWriter Of(IEnumerable<string> labelNames, bool isForSpreadsheet) =>
        new([.. labelNames.Append(Value).Select(name => (name, (TimeFormat?)null)), Column(Timestamp + ":rfc3339")], hasHeader: true, isForSpreadsheet);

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
    public void BeginSeries(ReadOnlySpan<byte> labels)
    {
        var set = LabelSet.FromTrusted(labels);
        _cells = [.. _columns.Select(column => System.Text.Encoding.UTF8.GetBytes(Cell(set[column.Name])))];
    }

    /// <inheritdoc/>
    public void Write(JsonText output, ReadOnlySpan<long> timestampsNs, ReadOnlySpan<double> values)
    {
        for (int i = 0; i < values.Length; i++)
        {
            for (int column = 0; column < _cells.Length; column++)
            {
                output.Raw(column == 0 ? ""u8 : ","u8);
                if (_columns[column].Time is { } time)
                {
                    WriteAscii(output, time.Format(timestampsNs[i]));
                }
                else if (_columns[column].Name == Value)
                {
                    PrometheusNumber.TryFormat(values[i], output.GetSpan(MaxCellBytes), out int length);
                    output.Advance(length);
                }
                else
                {
                    output.Raw(_cells[column]);
                }
            }

            output.Raw("\n"u8);
        }
    }

    /// <inheritdoc/>
    public void WriteTyped(JsonText output, long timestampNs, ReadOnlySpan<byte> line)
    {
        string cell = Quoted(System.Text.Encoding.UTF8.GetString(line));
        IEnumerable<string> cells = _columns.Select(column => column.Time?.Format(timestampNs) ?? (column.Name == TypedLine.Column ? cell : ""));
        output.Raw(System.Text.Encoding.UTF8.GetBytes(string.Join(',', cells) + "\n"));
    }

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

    private string Cell(string text) => Quoted(SpreadsheetText.Escape(text, _isForSpreadsheet));

    // The importer trims whitespace around unquoted cells.
    private static string Quoted(string text) => text.AsSpan().IndexOfAny("\",\r\n") < 0 && text.AsSpan().Trim(" \t").Length == text.Length
        ? text
        : $"\"{text.Replace("\"", "\"\"", StringComparison.Ordinal)}\"";

    private sealed record TimeFormat(long ResolutionNs, Func<long, string> Format);
}
