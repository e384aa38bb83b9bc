using System.Buffers;
using System.Globalization;
using System.Runtime.InteropServices;
using System.Text;
using System.Text.Unicode;
using Tsdb.Ingest.Importing.Csv;
using Tsdb.Ingest.Importing.Lines;
using Tsdb.Ingest.Importing.Tables.Mapping;
using Tsdb.Ingest.Importing.Tables.Sources;
using Tsdb.Model.Schema;

namespace Tsdb.Ingest.Importing.Tables;

/// <summary>Converts the rows of a table to line protocol, and counts what happens to them. An invalid cell rejects its row. Not thread-safe.</summary>
internal sealed class RowConverter
{
    private const int MaxErrors = 100;
    private const long ClockToleranceNs = 10 * TimeSpan.TicksPerMinute * TimeSpan.NanosecondsPerTick;

    private readonly TableMapping _mapping;
    private readonly CsvTimeReader _times;
    private readonly FieldWriter _values;
    private readonly RecentRows _recent;
    private readonly SeriesSteps? _steps;
    private readonly byte[] _measurement;
    private readonly ArrayBufferWriter<byte> _line = new();
    private readonly Dictionary<string, FieldUse> _fields = [];
    private readonly List<WriteError> _errors = [];
    private long _emptyRows;
    private long _repeatedRows;
    private long _futureRows;

    public RowConverter(TableMapping mapping)
    {
        _mapping = mapping;
        _times = mapping.Notation.CreateTimeReader();
        _values = new FieldWriter(mapping.Notation.Options.DecimalSeparator, mapping.Notation.PrefersPoint);
        _recent = new RecentRows(mapping.Request);
        _steps = mapping.Notation.Options.TimeZone is { SupportsDaylightSavingTime: true } ? new SeriesSteps() : null;
        _measurement = Encoding.UTF8.GetBytes(LineSyntax.EscapeMeasurement(mapping.Request.Measurement));
    }

    public long ConvertedRows { get; private set; }

    public long RejectedRows { get; private set; }

    /// <summary>The first rejected rows.</summary>
    public IReadOnlyList<WriteError> Errors => _errors;

    public long MinTimeNs { get; private set; } = long.MaxValue;

    public long MaxTimeNs { get; private set; } = long.MinValue;

    /// <summary>Returns the line of a row, without a line feed and valid until the next call; empty if the row is rejected or has no value.</summary>
    public ReadOnlySpan<byte> Convert(TableRow row)
    {
        _line.ResetWrittenCount();
        if ((row.Error?.Reason ?? Write(row)) is not { } fault)
        {
            return _line.WrittenSpan;
        }

        if (RejectedRows++ < MaxErrors)
        {
            _errors.Add(row.Error ?? row.Reject(fault));
        }

        return [];
    }

    /// <summary>Returns what the user should know about the rows that were not rejected.</summary>
    public IEnumerable<string> Notes()
    {
        string outcome = _mapping.Request.Overwrites ? "overwrote it" : "were moved to later nanoseconds; if a column tells them apart, make it a tag";
        (long Count, string Text)[] notes =
        [
            (_mapping.Columns.TimeKeys.Count == 0 ? ConvertedRows : 0, "rows that got the current time, because the table has none"),
            (_mapping.TitleRows, "rows above the header, which were skipped"),
            (_emptyRows, "rows without a value, which were skipped"),
            (_repeatedRows, "rows whose local time occurs twice, which were placed by the step of the rows before them"),
            (_futureRows, "rows with a time in the future, which alerts do not see until then; check the clock and the time zone"),
            (_recent.EqualRows, $"rows with the tags and time of an earlier row, which {outcome}"),
            (_recent.UncertainRows, "rows that overwrote any much earlier row with the same tags and time; sort the table by time to have them compared"),
            .. _fields.Where(field => field.Value.HasOthers).Select(field =>
                (field.Value.Strings, $"values of {field.Key} that are not numbers, and were stored as strings from line {field.Value.FirstStringLine} on")),
        ];
        return notes.Where(note => note.Count > 0).Select(note => string.Create(CultureInfo.InvariantCulture, $"{note.Text}: {note.Count:N0}"));
    }

    private static string Invalid(TableCell cell, TableColumn column, string fault) => $"\"{LineResults.Excerpt(cell.Text)}\" in column {column.Key} {fault}";

    // "none" is also a state, as of an alarm, while Python writes a missing number as "None".
    private static bool HasValue(TableCell cell, ColumnRole role) => role == ColumnRole.String
        ? cell.Text.Length > 0 || cell.Kind == CellKind.String
        : !CellValues.IsMissing(cell) || (role == ColumnRole.Field && "none"u8.SequenceEqual(cell.Text));

    private string? Write(TableRow row)
    {
        RowShape shape = _mapping.Columns.ShapeOf(row);
        if (WriteSeries(row, shape) is { } invalidTag)
        {
            return invalidTag;
        }

        ulong tags = System.IO.Hashing.XxHash3.HashToUInt64(_line.WrittenSpan);
        long timeNs = _mapping.Request.ReceivedNs;
        if (_mapping.Columns.TimeKeys.Count > 0 && !TryReadTime(shape.TimeOf(row), tags, out timeNs))
        {
            return _times.Fault;
        }

        if (WriteFields(row, shape, out ulong fields) is { } invalidField)
        {
            return invalidField;
        }

        if (fields == 0)
        {
            _emptyRows++;
            _line.ResetWrittenCount();
            return null;
        }

        timeNs = _recent.Place(tags, timeNs, fields);
        _line.Write(" "u8);
        FieldWriter.Format(timeNs, _line);
        MinTimeNs = Math.Min(MinTimeNs, timeNs);
        MaxTimeNs = Math.Max(MaxTimeNs, timeNs);
        _futureRows += timeNs > _mapping.Request.ReceivedNs + ClockToleranceNs ? 1 : 0;
        ConvertedRows++;
        return null;
    }

    private bool TryReadTime(byte[] text, ulong tags, out long timeNs)
    {
        if (!_times.TryRead(text, out timeNs))
        {
            if (_times.Repeated is not { } both || _steps is null || !_steps.TryChoose(tags, both.FirstNs, both.SecondNs, out timeNs))
            {
                return false;
            }

            _repeatedRows++;
        }

        _steps?.Add(tags, timeNs);
        return true;
    }

    private string? WriteSeries(TableRow row, RowShape shape)
    {
        _line.Write(_measurement);
        foreach ((int index, TableColumn column, byte[] prefix) in shape.Tags)
        {
            TableCell cell = row.Cells[index];
            string value = cell.ToString();
            if (!Utf8.IsValid(cell.Text))
            {
                return Invalid(cell, column, $"is not valid UTF-8; {ImportText.EncodingRemedy}");
            }

            if (!LineSyntax.IsTagValue(value))
            {
                return Invalid(cell, column, "has a line break or ends with a backslash, which a tag cannot; give its column the role string");
            }

            if (value.Length > 0)
            {
                _line.Write(","u8);
                _line.Write(prefix);
                Encoding.UTF8.GetBytes(LineSyntax.EscapeName(value), _line);
            }
        }

        return null;
    }

    private string? WriteFields(TableRow row, RowShape shape, out ulong fields)
    {
        fields = 0;
        foreach ((int index, TableColumn column, byte[] prefix) in shape.Fields)
        {
            TableCell cell = row.Cells[index];
            if (!HasValue(cell, column.Role))
            {
                continue;
            }

            FieldUse use = CollectionsMarshal.GetValueRefOrAddDefault(_fields, column.Key, out _) ??= new FieldUse(1UL << _fields.Count);
            _line.Write(fields == 0 ? " "u8 : ","u8);
            _line.Write(prefix);
            if (WriteValue(cell, column, use) is { } fault)
            {
                return Invalid(cell, column, fault);
            }

            use.Count(isString: _line.WrittenSpan[^1] == '"', row.Line);
            fields |= use.Bit;
        }

        return shape.Fields.Length == 0 ? "the row has no field; give a column the role field" : null;
    }

    private string? WriteValue(TableCell cell, TableColumn column, FieldUse use)
    {
        if (column.TakesNumbers)
        {
            cell = CellValues.WithoutSymbol(cell, column.Role, out string? symbol);
            use.Symbol ??= symbol;
            if (symbol is not null && symbol != use.Symbol)
            {
                return $"is in {symbol}, but earlier values are in {use.Symbol}";
            }
        }

        bool isCode = column.Role == ColumnRole.Field && CellValues.HasLeadingZero(cell) && !ColumnNames.IsReading(column.Key);
        return _values.Write(cell, isCode ? ColumnRole.String : column.Role, _line);
    }

    // Beyond 64 fields the bits repeat, which at worst moves a row that could have merged.
    private sealed class FieldUse(ulong bit)
    {
        public ulong Bit => bit;

        public string? Symbol { get; set; }

        public long Strings { get; private set; }

        public long? FirstStringLine { get; private set; }

        public bool HasOthers { get; private set; }

        public void Count(bool isString, long line)
        {
            Strings += isString ? 1 : 0;
            FirstStringLine ??= isString ? line : null;
            HasOthers |= !isString;
        }
    }
}
