using System.Buffers;
using System.IO.Hashing;
using System.Text.Unicode;
using Tsdb.Import.Csv;
using Tsdb.Import.JsonLines;
using Tsdb.Import.Lines;
using Tsdb.Ingest.Importing;
using Tsdb.Ingest.Writing;
using Tsdb.Model.Labels;
using Tsdb.Model.Placement;

namespace Tsdb.Import.Series;

/// <summary>Converts the rows of one request to samples. An invalid value rejects only its own cell. Not thread-safe.</summary>
/// <param name="table">The layout of the rows.</param>
/// <param name="times">Reads their times.</param>
/// <param name="series">Resolves series.</param>
/// <param name="sink">Receives the samples.</param>
/// <param name="request">The request.</param>
/// <param name="footer">Is told of each row with a time.</param>
internal sealed class CsvRowWriter(CsvLayout table, CsvTimeReader times, ImportedSeries series, SampleSink sink, ImportRequest request, HeldFooter footer)
    : ICsvRows
{
    private readonly ArrayBufferWriter<byte> _key = new(256);
    private readonly Dictionary<int, string> _symbols = []; // the first unit or currency of each column
    private readonly int? _typedIndex = table.Labels.FirstOrDefault(label => label.Name == TypedLine.Column)?.Index;

    /// <summary>Null if the time zone repeats no hour.</summary>
    public HeldHours? Hours { private get; init; }

    /// <inheritdoc/>
    public string Fault { get; private set; } = "";

    /// <inheritdoc/>
    public bool Fits(CsvFields row) => table.Fits(row);

    /// <inheritdoc/>
    public bool IsData(CsvFields row) => table.IsData(row);

    /// <inheritdoc/>
    public ImportStatus Write(CsvFields row, long line)
    {
        row.FillEmpty(table.Defaults);
        if (!table.Fits(row))
        {
            string expected = table.Header.Length > 0 ? $"the header has {table.Width}" : $"{table.Width} are expected";
            return Reject(row.Count < table.Width
                ? $"the row has {row.Count} cells, but {expected}; leave a missing value empty and keep its delimiter"
                : $"the row has {row.Count} cells, but {expected}; put quotes around a cell that contains '{(char)table.Delimiter}'");
        }

        if (_typedIndex is { } typed && !row[typed].IsEmpty)
        {
            return TypedLine.Import(row[typed], line, request, series) is { } reason ? Reject(reason) : ImportStatus.Blank;
        }

        if (times.TryRead(row, out long timestampNs))
        {
            footer.AddRow(line, table.TimeAt);
            Hours?.Add(HashLabels(row), timestampNs);
            return WriteAt(row, timestampNs);
        }

        if (Hours is null || times.Repeated is not { } both)
        {
            return Reject(times.Fault);
        }

        footer.AddRow(line, table.TimeAt);
        Hours.Hold(this, row, line, times.Fault, HashLabels(row), both);
        return ImportStatus.Blank;
    }

    /// <summary>Writes the values of a row that fits.</summary>
    public ImportStatus WriteAt(CsvFields row, long timestampNs)
    {
        // The labels are joined by a byte that UTF-8 does not have.
        foreach (CsvColumn label in table.Labels)
        {
            if (!Utf8.IsValid(row[label.Index]))
            {
                return Reject($"column {label.Index + 1} is not valid UTF-8; {ImportText.EncodingRemedy}");
            }
        }

        string? fault = null;
        bool hasValue = false;
        foreach (CsvColumn metric in table.Metrics)
        {
            ReadOnlySpan<byte> cell = row.Trimmed(metric.Index);
            if (ReadValue(cell, metric, out double value) is not { } problem)
            {
                hasValue = true;
                string? rejection = Add(row, metric, timestampNs, value);
                fault ??= rejection;
            }
            else if (!DescribedTables.IsMissing(cell))
            {
                sink.Tally.SamplesRejected++;
                fault ??= $"\"{LineResults.Excerpt(cell)}\" in column {metric.Index + 1} {problem}";
            }
        }

        sink.AppendIfLarge(); // a line can complete several rows, which HeldRows must get one by one
        return fault is not null ? Reject(fault) : hasValue ? ImportStatus.Accepted : ImportStatus.Blank;
    }

    private ulong HashLabels(CsvFields row)
    {
        ulong hash = 0;
        foreach (CsvColumn label in table.Labels)
        {
            hash = XxHash3.HashToUInt64(row[label.Index], seed: unchecked((long)hash));
        }

        return hash;
    }

    private string? ReadValue(ReadOnlySpan<byte> cell, CsvColumn metric, out double value)
    {
        if (ReadNumber(cell, out value) is null)
        {
            return null;
        }

        string? fault = ReadNumber(DescribedTables.NumberIn(cell, out string? symbol), out value);
        if (fault is not null || symbol is null || _symbols.TryAdd(metric.Index, symbol))
        {
            return fault;
        }

        return symbol == _symbols[metric.Index] ? null : $"is in {symbol}, but earlier values are in {_symbols[metric.Index]}";
    }

    private string? ReadNumber(ReadOnlySpan<byte> cell, out double value)
    {
        if (table.DecimalSeparator is { } separator)
        {
            return CsvNumbers.TryRead(cell, separator, out value) ? null
                : CsvNumbers.Read(cell, out _) == CsvNumberKind.None ? "is not a number"
                : separator == '.' ? "is not a number with a decimal point" : "is not a number with a decimal comma";
        }

        if (table.Delimiter == ',' && !cell.Contains((byte)','))
        {
            return CsvNumbers.TryRead(cell, '.', out value) ? null : "is not a number";
        }

        CsvNumberKind kind = CsvNumbers.Read(cell, out value);
        return kind == CsvNumberKind.None ? "is not a number" : kind == CsvNumberKind.Ambiguous ? CsvNumbers.Ambiguity : null;
    }

    private string? Add(CsvFields row, CsvColumn metric, long timestampNs, double value)
    {
        SeriesFault fault = Resolve(KeyOf(row, metric), out SeriesHandle handle);
        fault = fault == SeriesFault.None ? sink.AddNs(handle, timestampNs, value) : fault;
        if (fault == SeriesFault.None)
        {
            return null;
        }

        sink.Tally.SamplesRejected++;
        return series.Reason(fault);
    }

    private SeriesFault Resolve(ReadOnlySpan<byte> key, out SeriesHandle handle)
    {
        if (series.TryFind(key, out handle))
        {
            return SeriesFault.None;
        }

        series.BeginLabels();
        SeriesFault fault = SeriesFault.None;
        for (ReadOnlySpan<byte> rest = key; !rest.IsEmpty && fault == SeriesFault.None;)
        {
            LabelView label = CanonicalLabels.TakeFirst(ref rest);
            fault = series.AddLabel(label.Name, label.Value);
        }

        return fault == SeriesFault.None ? series.Resolve(key, out handle) : fault;
    }

    // The metric's name, if the column has one, and the labels in the order of their columns, in the form of canonical ones.
    private ReadOnlySpan<byte> KeyOf(CsvFields row, CsvColumn metric)
    {
        _key.ResetWrittenCount();
        if (metric.Name.Length > 0)
        {
            AddToKey(LabelNames.MetricNameUtf8, metric.NameUtf8);
        }

        foreach (CsvColumn label in table.Labels)
        {
            if (row[label.Index] is { IsEmpty: false } value)
            {
                AddToKey(label.NameUtf8, SpreadsheetText.Unescape(value));
            }
        }

        return _key.WrittenSpan;
    }

    private void AddToKey(ReadOnlySpan<byte> name, ReadOnlySpan<byte> value)
    {
        _key.Write(name);
        _key.Write([CanonicalLabels.Terminator]);
        _key.Write(value);
        _key.Write([CanonicalLabels.Terminator]);
    }

    private ImportStatus Reject(string fault)
    {
        Fault = fault;
        return ImportStatus.Rejected;
    }
}
