using System.Globalization;
using System.Text;
using Tsdb.Import.Lines;
using Tsdb.Ingest.Importing;
using Tsdb.Ingest.LineProtocol;
using Tsdb.Ingest.RemoteWrite;
using Tsdb.Model.Schema;

namespace Tsdb.Import.Csv;

/// <summary>Converts the rows of one table of InfluxDB's annotated CSV to typed points. An invalid cell rejects its row.</summary>
internal sealed class AnnotatedRows : ICsvRows
{
    private const string DescribeRemedy = "or describe the columns with format=COLUMNS";

    private readonly ImportRequest _request;
    private readonly int _width;
    private readonly AnnotatedColumn[] _used;
    private readonly AnnotatedColumn _measurement;
    private readonly AnnotatedColumn? _fieldName;
    private readonly AnnotatedColumn? _time;
    private readonly AnnotatedColumn[] _tags;
    private readonly AnnotatedColumn[] _fields;
    private readonly Dictionary<string, CsvTimeReader> _times;
    private readonly StringBuilder _line = new();

    /// <exception cref="MalformedMessageException">The table does not describe points, or is ambiguous.</exception>
    public AnnotatedRows(CsvHeaders headers, ImportRequest request)
    {
        (_request, _width) = (request, Array.FindLastIndex(headers.Names, name => name.Length > 0) + 1);
        bool isResult = headers.IsQueryResult;
        List<AnnotatedColumn> rest = AnnotatedColumn.AllOf(headers);
        Take(column => column.Name is "" or "_start" or "_stop" || column.Type is "ignore" or "ignored" || (isResult && column.Name is "result" or "table"));
        Require(rest.DistinctBy(column => column.Name).Count() == rest.Count, "the table has several columns of one name");
        _used = [.. rest];
        _times = rest.Where(column => column.IsTime).ToDictionary(column => column.Name, column => TimesOf(column, headers));
        _measurement = One("measurement", column => column.Name == "_measurement" || column.Type == "measurement")
            ?? throw new MalformedMessageException($"the table has no _measurement; add the line #constant measurement,NAME before it, {DescribeRemedy}");
        _fieldName = One("_field", column => column.Name == "_field");
        _time = One("_time", column => column.Name == "_time") ?? One("dateTime", column => column.IsTime);
        Require(_time is not null || !isResult, $"the table has no _time; keep that column in the query, {DescribeRemedy}");
        Require(_fieldName is not null == rest.Exists(column => column.Name == "_value"), $"the table needs both _field and _value, {DescribeRemedy}");

        // Beside _field, a string is a tag even if the query has removed it from the group key: series would otherwise overwrite each other.
        AnnotatedColumn[] tags = Take(column =>
            column.Name != "_value" && (column.Type == "tag" || column.IsGrouped == true || (_fieldName is not null && column.Type is "string" or "")));
        _tags = [.. request.ExtraLabels.Reverse().Select(label => new AnnotatedColumn(label.Name, "tag", "", label.Value, -1)).UnionBy(tags, tag => tag.Name)];
        _fields = [.. rest];
        Require(_fields.Length > 0, "the table has no field");
        Require(
            !isResult || _fieldName is not null || !rest.Exists(column => column is { IsGrouped: null, Type: "string" or "", Index: >= 0 }),
            $"without _field and #group, tags are indistinguishable from fields; export with all annotations, {DescribeRemedy}");

        AnnotatedColumn[] Take(Predicate<AnnotatedColumn> isWanted)
        {
            AnnotatedColumn[] taken = [.. rest.FindAll(isWanted)];
            rest.RemoveAll(isWanted);
            return taken;
        }

        AnnotatedColumn? One(string role, Predicate<AnnotatedColumn> isWanted) => Take(isWanted) is { Length: <= 1 } taken ? taken.FirstOrDefault()
            : throw new MalformedMessageException($"the table has several {role} columns; give the others the data type ignored");
    }

    /// <inheritdoc/>
    public string Fault { get; private set; } = "";

    /// <inheritdoc/>
    public bool Fits(CsvFields row) => row.Count >= _width && row.FilledCount <= _width; // spreadsheets pad all tables to the widest

    /// <inheritdoc/>
    public bool IsData(CsvFields row) => !CsvLayout.HasOnlyWords(row);

    /// <inheritdoc/>
    public ImportStatus Write(CsvFields row, long line)
    {
        _line.Clear();
        Fault = !Fits(row) ? $"the row has {row.Count} cells, but the header has {_width}"
            : !row.IsUtf8 ? $"the row is not valid UTF-8; {ImportText.EncodingRemedy}"
            : _used.Sum(column => column.LengthIn(row)) > CsvFields.MaxRecordBytes ? $"the point is longer than {CsvFields.MaxRecordBytes} bytes"
            : Array.TrueForAll(_fields, field => field.LengthIn(row) == 0) ? ""
            : AppendSeries(row) ?? AppendFields(row) ?? AppendTime(row) ?? "";
        if (Fault.Length == 0 && _line.Length > 0)
        {
            _request.Points!.Add(Encoding.UTF8.GetBytes(_line.ToString()), line);
        }

        return Fault.Length > 0 ? ImportStatus.Rejected : ImportStatus.Blank; // a point is counted when it is written
    }

    private static void Require(bool isValid, string fault)
    {
        if (!isValid)
        {
            throw new MalformedMessageException(fault);
        }
    }

    private static string Invalid(string text, AnnotatedColumn column, string expected) =>
        $"\"{LineResults.Excerpt(Encoding.UTF8.GetBytes(text))}\" in column {column.Name} is not a valid {expected}";

    private CsvTimeReader TimesOf(AnnotatedColumn column, CsvHeaders headers)
    {
        NamedZone? zone = headers.Annotations("#timezone").Select(cells => string.Concat(cells).Trim()).LastOrDefault() is { } name
            ? LocalTimes.FindZone(name) ?? _request.Csv.Zone
                ?? throw new MalformedMessageException($"#timezone {name} is not an offset or a known zone; specify timezone=ZONE")
            : _request.Csv.Zone;
        string format = column.Format.Trim() is "RFC3339" or "RFC3339Nano" or "number" ? "" : column.Format;
        var table = new CsvLayout(headers.Delimiter, [new CsvColumn(CsvColumnKind.Time, format, Math.Max(0, column.Index))], _request.Csv.TimeFormat)
        {
            DateOrder = _request.Csv.DateOrder,
        };
        var unit = new TimestampUnit();
        unit.Begin(table.TimeFormat.Unit ?? _request.Precision, LineProtocolPrecision.Nanoseconds);
        return new CsvTimeReader(table, _request with { Csv = _request.Csv with { Zone = zone } }, unit);
    }

    private string? AppendSeries(CsvFields row)
    {
        string measurement = _measurement.TextIn(row);
        _line.Append(LineSyntax.EscapeMeasurement(measurement));
        foreach (AnnotatedColumn tag in _tags)
        {
            string value = tag.TextIn(row);
            if (!LineSyntax.IsKey(tag.Name) || !LineSyntax.IsTagValue(value))
            {
                return Invalid(value, tag, "tag: it has a line break or ends with a backslash");
            }

            _line.Append(value.Length == 0 ? "" : $",{LineSyntax.EscapeName(tag.Name)}={LineSyntax.EscapeName(value)}");
        }

        return LineSyntax.IsMeasurement(measurement) ? null : Invalid(measurement, _measurement, "measurement");
    }

    private string? AppendFields(CsvFields row)
    {
        char separator = ' ';
        foreach (AnnotatedColumn field in _fields.Where(field => field.LengthIn(row) > 0))
        {
            (string name, string text) = (field.Name == "_value" ? _fieldName!.TextIn(row) : field.Name, field.TextIn(row));
            string? value = !field.IsTime ? field.ToFieldValue(text) : TryReadTime(field, row, out long ns) ? FormattableString.Invariant($"{ns}i") : null;
            if (value is null || !LineSyntax.IsKey(name))
            {
                return value is not null ? Invalid(name, _fieldName ?? field, "field key")
                    : Invalid(text, field, field.Type.Length > 0 ? $"{field.Type} field" : "number or Boolean; a string needs #datatype");
            }

            _line.Append(separator).Append(LineSyntax.EscapeName(name)).Append('=').Append(value);
            separator = ',';
        }

        return null;
    }

    private string? AppendTime(CsvFields row)
    {
        if (_time is null)
        {
            return null;
        }

        bool isValid = TryReadTime(_time, row, out long timestampNs);
        _line.Append(CultureInfo.InvariantCulture, $" {timestampNs}");
        return isValid ? null : _times[_time.Name].Fault;
    }

    private bool TryReadTime(AnnotatedColumn column, CsvFields row, out long timestampNs) =>
        _times[column.Name].TryRead(Encoding.UTF8.GetBytes(column.TextIn(row).Trim()), out timestampNs);
}
