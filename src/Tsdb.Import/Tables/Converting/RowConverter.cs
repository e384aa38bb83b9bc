using System.Buffers;
using System.IO.Hashing;
using System.Runtime.InteropServices;
using System.Text;
using System.Text.Unicode;
using Tsdb.Import.Csv;
using Tsdb.Import.Lines;
using Tsdb.Import.Tables.Mapping;
using Tsdb.Import.Tables.Sources;
using Tsdb.Ingest;
using Tsdb.Model.Duplicates;
using Tsdb.Model.Schema;

namespace Tsdb.Import.Tables.Converting;

/// <summary>Converts one pass over the rows to line protocol, and counts what happens to them. An invalid cell rejects its row. Not thread-safe.</summary>
/// <param name="mapping">The mapping.</param>
/// <param name="keys">Notes the rows with equal tags and times.</param>
/// <param name="hours">Decides local times with two meanings; null if the zone has none.</param>
internal sealed class RowConverter(TableMapping mapping, RepeatedKeys keys, RepeatedHours? hours)
{
    private const int MaxErrors = 100;
    private const long ClockToleranceNs = 10 * TimeSpan.TicksPerMinute * TimeSpan.NanosecondsPerTick;

    private static readonly SearchValues<byte> Special = SearchValues.Create(",= \\\n"u8);

    private readonly CsvTimeReader _times = mapping.Notation.CreateTimeReader();
    private readonly FieldWriter _values = new(mapping.Notation.Options.DecimalSeparator, mapping.Notation.PrefersPoint);
    private readonly byte[] _measurement = Encoding.UTF8.GetBytes(LineSyntax.EscapeMeasurement(mapping.Request.Measurement));
    private readonly ArrayBufferWriter<byte> _line = new();
    private readonly Dictionary<string, FieldUse> _fields = [];
    private readonly EqualRows _timelessRows = new(mapping.Request.Import.ReserveMemory); // by their tags
    private readonly List<WriteError> _errors = [];
    private readonly TableFooter _footer = new();
    private (RowShape? Shape, FieldUse?[] Fields) _last;
    private long _unreadRows;
    private long _invalidTimes;
    private long _emptyRows;
    private int _repeatedRows;
    private long _placedRows;
    private long _futureRows;

    /// <summary>The rows that repeat a key in the input.</summary>
    public RepeatedKeys Keys => keys;

    /// <summary>True if the rows have no time. Those with equal tags then get successive nanoseconds, since none is a correction of another.</summary>
    public bool SpreadsRows => mapping.Columns.TimeKeys.Count == 0 && !mapping.Request.Overwrites;

    /// <summary>True if lines have equal keys, so that their rule matters.</summary>
    public bool HasEqualKeys => keys.Rows > 0 && !SpreadsRows;

    /// <summary>The converted rows.</summary>
    public RowExtent Extent { get; } = new();

    public long RejectedRows => _unreadRows - _footer.Count;

    /// <summary>Those that were rejected for a time that cannot be read.</summary>
    public long InvalidTimes => Math.Min(_invalidTimes, RejectedRows);

    /// <summary>Why the first of those cannot be read, as part of a sentence.</summary>
    public string? FirstTimeFault { get; private set; }

    /// <summary>The first rejected rows.</summary>
    public IReadOnlyList<WriteError> Errors => _errors[..(int)Math.Min(_errors.Count, RejectedRows)];

    /// <summary>Set to convert only the rows of some keys.</summary>
    public HashSet<(ulong Tags, long TimeNs)>? Only { private get; init; }

    /// <summary>Returns the line of a row, without a line feed and valid until the next call; empty if the row is rejected or has no value.</summary>
    public ReadOnlySpan<byte> Convert(TableRow row)
    {
        _line.ResetWrittenCount();
        if ((row.Error?.Reason ?? Write(row)) is not { } fault)
        {
            return _line.WrittenSpan;
        }

        if (mapping.MayHaveFooter)
        {
            _footer.AddRejected(row.Line, row.Error is null ? Array.ConvertAll(row.Cells, cell => cell.ToString()) : row.UnfitCells);
        }

        if (_unreadRows++ < MaxErrors)
        {
            _errors.Add(row.Error ?? row.Reject(fault));
        }

        return [];
    }

    /// <summary>Returns what the user should know about the rows that were not rejected.</summary>
    /// <param name="rule">The rule that applies to them; null if that is not known.</param>
    public IEnumerable<string> Notes(TsdbDuplicates? rule)
    {
        rule = SpreadsRows ? TsdbDuplicates.Keep : rule;
        bool keeps = rule == TsdbDuplicates.Keep;
        string different = keeps ? $"moved to a later nanosecond. If {DescribePossibleTag()} tells them apart, make it a tag." : "overwrote it.";
        string identical = keeps ? "moved to a later nanosecond." : "stored once. To store each, use duplicates=keep.";
        string[] empty = [.. mapping.Columns.Samples.Select(sample => sample.Key).Where(key => mapping.Columns[key].IsField && !_fields.ContainsKey(key))];
        (long Count, string One, string Many, string Text)[] notes =
        [
            (mapping.Columns.TimeKeys.Count == 0 ? Extent.Rows : 0, "row", "rows", $"had no time, and got the current one.{DescribePossibleTime()}"),
            (mapping.TitleRows, "title row was", "title rows were", "skipped."),
            (_footer.Count, "line of notes or totals was", "lines of notes or totals were", $"skipped below the rows, from line {_footer.FirstLine} on."),
            (_emptyRows, "row without a value was", "rows without a value were", "skipped."),
            (_placedRows, "row", "rows", "had a local time that occurs twice. The order of the rows, or the time of receipt, decided which is meant."),
            (_futureRows, "row has", "rows have", "a time in the future, which alerts do not see until then. Check the clock and the time zone."),
            (rule is null or TsdbDuplicates.Reject ? 0 : keys.DifferentRows, "row", "rows",
                $"repeated the tags and time of an earlier one, and {different}"),
            (keys.IdenticalRows, "row was", "rows were", $"identical to an earlier one, and {identical}"),
            (keys.UncertainRows, "row", "rows", "may have overwritten a much earlier one with the same tags and time. Sort the table by time to know."),
            .. _fields.Where(field => field.Value.HasOthers || mapping.Request.Stored.Fields[field.Value.Name].Any(type => type != FieldType.Text))
                .Select(field => (
                    field.Value.Strings,
                    $"value of {field.Key} is",
                    $"values of {field.Key} are",
                    $"text among numbers, and stored as text. The first is in line {field.Value.FirstStringLine}.")),
            (Extent.Rows < 2 ? 0 : empty.Length, "column has", "columns have", $"no value: {string.Join(", ", empty)}."),
        ];
        return notes.Where(note => note.Count > 0).Select(note => $"{Counted.Of(note.Count, note.One, note.Many)} {note.Text}");
    }

    private static string Invalid(TableCell cell, TableColumn column, string fault) => $"\"{LineResults.Excerpt(cell.Text)}\" in column {column.Key} {fault}";

    private static bool IsPossibleTime(ColumnSample sample) => sample.Shape == TimeShape.DateAndTime && !ColumnNames.IsOtherTime(sample.Key);

    private string DescribePossibleTime() => mapping.Columns.Samples.FirstOrDefault(IsPossibleTime) is { } sample
        ? $" If {sample.Key} is the time, give it the role time."
        : "";

    private string DescribePossibleTag() => mapping.Columns.Samples.Where(sample => mapping.Columns[sample.Key].IsField && sample.FitsTag)
        .FirstOrDefault(sample => sample.Values.Any() && !sample.Values.Any(CellValues.IsNumber))?.Key ?? "a column";

    private string? Write(TableRow row)
    {
        RowShape shape = mapping.Columns.ShapeOf(row);
        if (WriteSeries(row, shape) is { } invalidTag)
        {
            return invalidTag;
        }

        (int fieldsStart, ulong series) = (_line.WrittenCount, XxHash3.HashToUInt64(_line.WrittenSpan));
        long timeNs = mapping.Request.ReceivedNs;
        if (mapping.Columns.TimeKeys.Count > 0 && ReadTime(shape.TimeOf(row), series, out timeNs) is { } invalidTime)
        {
            return invalidTime;
        }

        _footer.AddRow(row.Line, shape.TimeIndex);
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

        if (Only?.Contains((series, timeNs)) == false)
        {
            _line.ResetWrittenCount();
            return null;
        }

        int ordinal = keys.Add(series, timeNs, new PointUse(fields, XxHash3.HashToUInt64(_line.WrittenSpan[fieldsStart..])));
        (timeNs, ordinal) = SpreadsRows ? (timeNs + _timelessRows.Next(series), 0) : (timeNs, ordinal);
        _line.Write(" "u8);
        FieldWriter.Format(timeNs, _line);
        _line.Advance(ordinal > 0 ? new LineNote(Ordinal: ordinal).Write(_line.GetSpan(LineNote.MaxBytes)) : 0);
        Extent.Add(row, shape, series, timeNs);
        _futureRows += timeNs > mapping.Request.ReceivedNs + ClockToleranceNs ? 1 : 0;
        return null;
    }

    private string? ReadTime(ReadOnlySpan<byte> text, ulong series, out long timeNs)
    {
        if (_times.TryRead(text, out timeNs))
        {
            hours?.Add(series, timeNs);
            return null;
        }

        if (_times.Repeated is not { } both)
        {
            _invalidTimes++;
            FirstTimeFault ??= _times.Cause;
            bool isLabel = mapping.MayHaveFooter && Extent.Rows == 0 && !text.IsEmpty && !text.ContainsAnyInRange((byte)'0', (byte)'9');
            return isLabel
                ? $"\"{LineResults.Excerpt(text)}\" is no time; if the row only describes the columns, delete it from between the header and the first time"
                : _times.Fault;
        }

        if (hours?.Choose(_repeatedRows++, series, both.FirstNs, both.SecondNs) is not { } chosenNs)
        {
            return $"{_times.Fault}; or specify repeated_hour=first or repeated_hour=second";
        }

        (timeNs, _placedRows) = (chosenNs, _placedRows + 1);
        return null;
    }

    private string? WriteSeries(TableRow row, RowShape shape)
    {
        _line.Write(_measurement);
        foreach ((int index, TableColumn column, byte[] prefix) in shape.Tags)
        {
            TableCell cell = row.Cells[index];
            string? special = cell.Text.ContainsAny(Special) ? cell.ToString() : null;
            if (!Utf8.IsValid(cell.Text))
            {
                return Invalid(cell, column, $"is not valid UTF-8; {ImportText.EncodingRemedy}");
            }

            if (special is not null && !LineSyntax.IsTagValue(special))
            {
                return Invalid(cell, column, "has a line break or ends with a backslash, which a tag cannot; give its column the role string");
            }

            if (cell.Text.Length > 0)
            {
                _line.Write(","u8);
                _line.Write(prefix);
                _line.Write(special is null ? cell.Text : Encoding.UTF8.GetBytes(LineSyntax.EscapeName(special)));
            }
        }

        return null;
    }

    private string? WriteFields(TableRow row, RowShape shape, out ulong fields)
    {
        fields = 0;
        _last = _last.Shape == shape ? _last : (shape, new FieldUse?[row.Cells.Length]);
        foreach ((int index, TableColumn column, byte[] prefix) in shape.Fields)
        {
            TableCell cell = row.Cells[index];
            if (!FieldWriter.HasValue(cell, column.Role))
            {
                continue;
            }

            FieldUse use = _last.Fields[index] ??= UseOf(column);
            _line.Write(fields == 0 ? " "u8 : ","u8);
            _line.Write(prefix);
            if (!_values.TryWritePlain(cell, column.Role, _line) && WriteValue(cell, column, use) is { } fault)
            {
                return Invalid(cell, column, fault);
            }

            use.Count(isString: _line.WrittenSpan[^1] == '"', row.Line);
            fields |= use.Bit;
        }

        return shape.Fields.Length == 0 ? "the row has no field; give a column the role field" : null;
    }

    private FieldUse UseOf(TableColumn column) =>
        CollectionsMarshal.GetValueRefOrAddDefault(_fields, column.Key, out _) ??= new FieldUse(column.StoredName, 1UL << _fields.Count);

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

        return _values.Write(cell, FieldWriter.RoleOf(cell, column), _line);
    }

    // Beyond 64 fields the bits repeat, which at worst has a row checked that differs from none.
    private sealed class FieldUse(string name, ulong bit)
    {
        public string Name => name;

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
