using System.Text;
using System.Text.Unicode;
using Tsdb.Import.Csv;
using Tsdb.Import.Lines;
using Tsdb.Import.Tables.Sources;
using Tsdb.Ingest.Importing;

namespace Tsdb.Import.Tables.Mapping;

/// <summary>Determines how a table writes its times and numbers, and which questions its rows leave open.</summary>
internal sealed class TableNotation
{
    private const int TimesTried = 100;

    private readonly ColumnMapping _columns;
    private readonly ImportRequest _request;
    private readonly NotationEvidence _evidence;
    private readonly List<(byte[] Text, long Line)> _times = [];
    private readonly CsvOptions _known;
    private readonly string[] _likelyZones;
    private readonly bool _hasReadOffsets;
    private readonly ZoneEvidence? _zones; // null if the user or the header of the time states the zone
    private bool? _hasLocalTimes;
    private int _timeIndex;
    private string? _invalidText;

    public TableNotation(ColumnMapping columns, TableRequest table, bool prefersPoint, string? zoneTitle = null)
    {
        ImportRequest request = table.Import;
        _columns = columns;
        _request = request;
        _evidence = new NotationEvidence(prefersPoint);
        PrefersPoint = prefersPoint;
        _invalidText = columns.Samples.Any(sample => sample.Header.Contains('\uFFFD', StringComparison.Ordinal)) ? "The header" : null;
        string timeHeader = string.Join(' ', columns.Samples.Where(sample => columns.TimeKeys.Contains(sample.Key)).Select(sample => sample.Header));
        string? savedZone = table.Stored.Mapping.Options.GetValueOrDefault(ImportParameters.TimeZone);
        bool hasSavedTime = savedZone is not null && columns.TimeKeys.SequenceEqual(table.Stored.Mapping.Time)
            && (!columns.HasDatesAlone || table.Stored.Mapping.HasLocalDates(LocalTimes.FindZone(savedZone)));
        _hasReadOffsets = table.Stored.Fields.Count > 0
            && table.Stored.Mapping.Options.GetValueOrDefault(ImportParameters.TimeFormat) != CsvTimeFormat.Interval;
        _likelyZones = [.. HeaderZones.Suggested(timeHeader), .. table.LikelyZones, "UTC"];
        NamedZone? statedZone = request.Csv.Zone ?? HeaderZones.Stated(timeHeader);
        _zones = statedZone is null ? new ZoneEvidence(columns, zoneTitle) : null;
        _known = request.Csv with
        {
            TimeFormat = request.Csv.TimeFormat ?? (columns.Samples.Any(IsWholeDate) ? null : TimeColumns.FormatOf(columns.TimeKeys)),
            Zone = statedZone ?? (hasSavedTime ? LocalTimes.FindZone(savedZone!) : null),
        };

        bool IsWholeDate(ColumnSample sample) => columns.TimeKeys.Contains(sample.Key) && sample.Shape != TimeShape.None;
    }

    /// <inheritdoc cref="TableSource.PrefersPoint"/>
    public bool PrefersPoint { get; }

    /// <summary>What was stated or has been shown.</summary>
    public CsvOptions Options => _known with
    {
        DecimalSeparator = _known.DecimalSeparator ?? _evidence.DecimalSeparator,
        DateOrder = _known.DateOrder ?? _evidence.DateOrder,
        TimeFormat = _known.TimeFormat ?? (_evidence.Intervals.AreIntervals ? CsvTimeFormat.Interval : null),
    };

    /// <summary>Whether further rows could still show the order of day and month, the decimal separator, or another zone.</summary>
    public bool NeedsMoreRows => AmbiguousDate is not null || (_zones is { HasColumn: true } && (_hasLocalTimes ??= FindLocalTime() is not null))
        || (_known.DecimalSeparator is null && _evidence.DecimalSeparator is null && (!PrefersPoint || _evidence.AmbiguousNumber is not null));

    /// <summary>Whether dates have points, with which the day comes first wherever the year comes last.</summary>
    public bool HasDottedDates => _times is [var (first, _), ..] && first.AsSpan(0, Math.Min(first.Length, "dd.".Length)).Contains((byte)'.');

    private string? AmbiguousDate => _known is { DateOrder: null, TimeFormat: null or CsvTimeFormat.Interval } ? _evidence.AmbiguousDate : null;

    public void Add(TableRow row)
    {
        RowShape shape = _columns.ShapeOf(row);
        ReadOnlySpan<byte> time = shape.TimeOf(row);
        _evidence.AddDate(time, row.Line, shape.TimeIndex);
        _evidence.Intervals.Add(time);
        _zones?.Add(row, time);
        if (time.Length > 0 && _times.Count < TimesTried)
        {
            _times.Add((time.ToArray(), row.Line));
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

    public CsvTimeReader CreateTimeReader() => TimeReaders(Options)();

    /// <summary>Returns a function that creates readers for the present options, none of which remembers the unit that another has found.</summary>
    public Func<CsvTimeReader> TimeReaders() => TimeReaders(Options);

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
            string[] choices = !PrefersPoint && _columns.Samples.Select(IsCommaLikelier).Contains(true) ? ["comma", "point"] : ["point", "comma"];
            yield return new(ImportParameters.DecimalSeparator, $"{number} may have a decimal or a thousands separator.", choices);
        }

        if (AskAboutTimes() is { } question)
        {
            yield return question;
        }
    }

    // A fixed number of decimals is in every cell, but a thousands separator only in those from 1,000 on.
    private static bool IsCommaLikelier(ColumnSample sample)
    {
        TableCell[] numbers = [.. sample.Values.Where(cell => CellValues.IsNumber(cell) && cell.Text is not [(byte)'0'])];
        return Array.Exists(numbers, cell => cell.Text.Contains((byte)','))
            ? !Array.Exists(numbers, CellValues.IsDigits)
            : Array.Exists(numbers, CellValues.IsDigits) && Array.Exists(numbers, cell => cell.Text.Contains((byte)'.'));
    }

    private TableQuestion? AskAboutTimes()
    {
        if (_known.TimeFormat is null && _evidence.Intervals.IsAmbiguous && !_hasReadOffsets)
        {
            string message = $"{NotationEvidence.Describe(_times[0].Text, _times[0].Line, _timeIndex)} may be an interval, or a time with an offset.";
            return new TableQuestion(ImportParameters.TimeFormat, message, [CsvTimeFormat.Interval, "rfc3339"]);
        }

        return _times.Count == 0 ? null : AskAboutZone() ?? AskAboutFormat();
    }

    // Returns the first time that needs a zone, with its position.
    private string? FindLocalTime()
    {
        CsvTimeReader reader = CreateTrialReader(zone: null);
        int index = _times.FindIndex(time => !reader.TryRead(time.Text, out _) && reader.LacksZone);
        return index < 0 ? null : NotationEvidence.Describe(_times[index].Text, _times[index].Line, _timeIndex);
    }

    private TableQuestion? AskAboutZone()
    {
        if (_zones is null || (_known.Zone is not null && _zones.IsEmpty) || FindLocalTime() is not { } time)
        {
            return null;
        }

        if (_zones.IsEmpty)
        {
            return new(ImportParameters.TimeZone, $"{time} has no time zone, such as UTC, Europe/Berlin or +01:00.", [.. _likelyZones.Distinct()]);
        }

        // Whether a date is in summer shows only once the order of day and month is known.
        if (_known.Zone is { } saved && (AmbiguousDate is not null || _zones.Allows(saved, CreateTrialReader)))
        {
            return null;
        }

        IEnumerable<string> zones = AmbiguousDate is not null
            ? _zones.Zones
            : _zones.Zones.Concat(_likelyZones).Where(name => LocalTimes.FindZone(name) is { } zone && _zones.Allows(zone, CreateTrialReader));
        string message = _known.Zone is null ? $"{time} has no time zone, and {_zones}." : $"The table's time zone is {_known.Zone.Id}, but {_zones}.";
        return new(ImportParameters.TimeZone, message, [.. zones.Distinct()]);
    }

    private TableQuestion? AskAboutFormat()
    {
        string first = NotationEvidence.Describe(_times[0].Text, _times[0].Line, _timeIndex);
        ColumnSample? only = _columns.TimeKeys is [var onlyKey] ? _columns.Samples.First(sample => sample.Key == onlyKey) : null;
        if (_known.TimeFormat is null && only is { HasSeasons: true, IsConstant: false })
        {
            return new TableQuestion(ImportParameters.TimeFormat, $"{first} is a season of two years, not a month.", []);
        }

        CsvTimeReader reader = CreateTrialReader(Options.Zone);
        if (_times.Exists(time => reader.TryRead(time.Text, out _) || reader.Repeated is not null))
        {
            return null;
        }

        if (_times.Count > 1 && only is { Shape: TimeShape.Clock })
        {
            return new TableQuestion(TableRequest.ColumnsParameter, $"{first} is a time of day, which needs a column with the date.", []);
        }

        reader.TryRead(_times[0].Text, out _); // for its fault
        string[] formats = [.. _times.SelectMany(time => TimeShapes.FormatsFor(Encoding.UTF8.GetString(time.Text))).Distinct()];
        string uptime = _times.Count == 1 && _columns.TimeKeys is [var key] ? $" For the current time instead, specify columns={key}:ignore." : "";
        string doubt = formats.Contains(CsvTimeFormat.Serial) ? "may be one of a spreadsheet's serial numbers" : "has an unknown time format";
        string cause = reader.LacksFormat && formats is not [] ? $"{first} {doubt}" : $"Line {_times[0].Line}: {reader.Cause}";
        return new TableQuestion(ImportParameters.TimeFormat, $"{cause}.{uptime}", formats);
    }

    private CsvTimeReader CreateTrialReader(NamedZone? zone) =>
        TimeReaders(Options with { DateOrder = Options.DateOrder ?? CsvDateOrder.DayFirst, Zone = zone })();

    private Func<CsvTimeReader> TimeReaders(CsvOptions options)
    {
        var table = new CsvLayout((byte)',', [new CsvColumn(CsvColumnKind.Time, "", _timeIndex)], options.TimeFormat) { DateOrder = options.DateOrder };
        ImportRequest request = _request with { Csv = options };
        return () =>
        {
            var unit = new TimestampUnit();
            unit.Begin(table.TimeFormat.Unit ?? request.Precision, byDefault: null);
            return new CsvTimeReader(table, request, unit) { RequiresZone = true };
        };
    }
}
