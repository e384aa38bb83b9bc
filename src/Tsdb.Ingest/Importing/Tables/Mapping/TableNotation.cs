using System.Text;
using System.Text.Unicode;
using Tsdb.Ingest.Importing.Csv;
using Tsdb.Ingest.Importing.Lines;
using Tsdb.Ingest.Importing.Tables.Sources;

namespace Tsdb.Ingest.Importing.Tables.Mapping;

/// <summary>Determines how a table writes its times and numbers, and which questions its rows leave open.</summary>
internal sealed class TableNotation
{
    private const int TimesTried = 100;

    private readonly ColumnMapping _columns;
    private readonly ImportRequest _request;
    private readonly NotationEvidence _evidence;
    private readonly List<(byte[] Text, long Line)> _times = [];
    private readonly CsvOptions _known;
    private int _timeIndex;
    private string? _invalidText;

    public TableNotation(ColumnMapping columns, ImportRequest request, bool prefersPoint)
    {
        _columns = columns;
        _request = request;
        _evidence = new NotationEvidence(prefersPoint);
        PrefersPoint = prefersPoint;
        _invalidText = columns.Samples.Any(sample => sample.Header.Contains('\uFFFD', StringComparison.Ordinal)) ? "The header" : null;
        IEnumerable<string> timeHeaders = columns.Samples.Where(sample => columns.TimeKeys.Contains(sample.Key)).Select(sample => sample.Header);
        _known = request.Csv with
        {
            TimeFormat = request.Csv.TimeFormat ?? TimeColumns.FormatOf(columns.TimeKeys),
            TimeZone = request.Csv.TimeZone ?? ColumnNames.ZoneOf(string.Join(' ', timeHeaders)),
        };
    }

    /// <inheritdoc cref="TableSource.PrefersPoint"/>
    public bool PrefersPoint { get; }

    /// <summary>What was stated or has been shown.</summary>
    public CsvOptions Options =>
        _known with { DecimalSeparator = _known.DecimalSeparator ?? _evidence.DecimalSeparator, DateOrder = _known.DateOrder ?? _evidence.DateOrder };

    /// <summary>Whether further rows could still show the order of day and month, or the decimal separator.</summary>
    public bool NeedsMoreRows => AmbiguousDate is not null
        || (_known.DecimalSeparator is null && _evidence.DecimalSeparator is null && (!PrefersPoint || _evidence.AmbiguousNumber is not null));

    private string? AmbiguousDate => _known is { DateOrder: null, TimeFormat: null } ? _evidence.AmbiguousDate : null;

    public void Add(TableRow row)
    {
        RowShape shape = _columns.ShapeOf(row);
        byte[] time = shape.TimeOf(row);
        _evidence.AddDate(time, row.Line, shape.TimeIndex);
        if (time.Length > 0 && _times.Count < TimesTried)
        {
            _times.Add((time, row.Line));
            _timeIndex = shape.TimeIndex;
        }

        foreach ((int index, TableColumn column, _) in shape.Fields)
        {
            if (column.TakesNumbers && row.Cells[index].Kind == CellKind.Text)
            {
                _evidence.AddNumber(CellValues.WithoutSymbol(row.Cells[index], column.Role, out _).Text, row.Line, index);
            }
        }

        _invalidText ??= Array.TrueForAll(row.Cells, cell => Utf8.IsValid(cell.Text)) ? null : $"Line {row.Line}";
    }

    public CsvTimeReader CreateTimeReader() => CreateTimeReader(Options);

    public IEnumerable<TableQuestion> Questions()
    {
        if (_invalidText is not null && _request.Encoding is null)
        {
            yield return new(
                ImportParameters.TextEncoding,
                $"{_invalidText} is not UTF-8, so the encoding is unknown. Western versions of Windows use windows-1252.",
                ["windows-1252", "windows-1250", "windows-1251"]);
        }

        if (_columns.Question is not null)
        {
            yield return _columns.Question;
        }

        if (AmbiguousDate is { } date)
        {
            yield return new(ImportParameters.DateOrder, $"{date} may be day first or month first.", ["dmy", "mdy"]);
        }

        if (_known.DecimalSeparator is null && _evidence.AmbiguousNumber is { } number)
        {
            yield return new(ImportParameters.DecimalSeparator, $"{number} may have a decimal or a thousands separator.", ["point", "comma"]);
        }

        if (AskAboutTimes() is { } question)
        {
            yield return question;
        }
    }

    private TableQuestion? AskAboutTimes()
    {
        CsvTimeReader reader = CreateTimeReader(Options with { DateOrder = Options.DateOrder ?? CsvDateOrder.DayFirst });
        bool isAnyRead = false;
        foreach ((byte[] text, long line) in _times)
        {
            isAnyRead |= reader.TryRead(text, out _);
            if (reader.LacksZone)
            {
                string message = $"{NotationEvidence.Describe(text, line, _timeIndex)} has no time zone, such as UTC, Europe/Berlin or +01:00.";
                return new TableQuestion(ImportParameters.TimeZone, message, ["UTC"]);
            }
        }

        if (isAnyRead || _times.Count == 0)
        {
            return null;
        }

        string[] formats = TimeShapes.FormatsFor(Encoding.UTF8.GetString(_times[^1].Text));
        string uptime = _times.Count == 1 && _columns.TimeKeys is [var key] ? $" For the current time instead, specify columns={key}:ignore." : "";
        return new TableQuestion(ImportParameters.TimeFormat, $"Line {_times[^1].Line}: {reader.Fault}.{uptime}", formats);
    }

    private CsvTimeReader CreateTimeReader(CsvOptions options)
    {
        var table = new CsvLayout((byte)',', [new CsvColumn(CsvColumnKind.Time, "", _timeIndex)], options.TimeFormat) { DateOrder = options.DateOrder };
        var unit = new TimestampUnit();
        unit.Begin(table.TimeFormat.Unit ?? _request.Precision, byDefault: null);
        return new CsvTimeReader(table, _request with { Csv = options }, unit) { RequiresZone = true };
    }
}
