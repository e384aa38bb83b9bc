using System.Text;
using Tsdb.Model.Labels;
using Tsdb.Model.Matching;
using Tsdb.Model.Reading;
using Tsdb.Model.Schema;
using Tsdb.Model.Time;
using Tsdb.Tables.Batches;
using Tsdb.Tables.Fields;
using Tsdb.Tables.Rows;
using Tsdb.Tables.Scanning;
using Tsdb.Tables.Schema;
using Tsdb.Tables.Storage;
using Tsdb.Tables.Values;

namespace Tsdb.Tables.Measurements;

/// <summary>The stored series of a measurement that pass the conditions on tags. Not thread-safe.</summary>
/// <param name="measurement">The measurement.</param>
/// <param name="matchers">The conditions that the index applies.</param>
/// <param name="readable">Nothing is read outside of this range.</param>
/// <param name="memory">Owns the list of series.</param>
/// <param name="context">The statement's context.</param>
internal sealed class MeasurementTable(
    Measurement measurement, IReadOnlyList<LabelMatcher> matchers, TimeRange readable, BatchMemory memory, StatementContext context) : Table
{
    private const int SeriesBytes = 300; // with its entries in the tables of scans

    private readonly Dictionary<byte[], SourceSeries?>.AlternateLookup<ReadOnlySpan<byte>> _series =
        new Dictionary<byte[], SourceSeries?>(BytesComparer.Instance).GetAlternateLookup<ReadOnlySpan<byte>>();

    private byte[] _split = [];

    public override string Name => measurement.Name;

    public override bool IsSearchable => true;

    /// <summary>The conditions on tags that no matcher expresses.</summary>
    public Predicate<SourceSeries>? Includes { get; init; }

    /// <summary>Held by a worker of a scan while it looks up series. The statement's thread looks up none during such a scan.</summary>
    public Lock Listing { get; } = new();

    public override string LabelOf(string tag) => measurement.LabelOf(tag);

    public override SeriesScan Scan(ScanColumns columns) => new MeasurementScan(this, columns, context);

    /// <summary>Returns a field of a scan; null if it has no values of that type.</summary>
    public StoredField? Find(ScanField field, int column)
    {
        if (field.IsTag || !measurement.Fields.TryGetValue(field.Name, out FieldEntry? entry)
            || !(field.Type.IsNumber ? entry.NumericType.IsNumber : entry.Types.Contains(field.Type)))
        {
            return null;
        }

        bool hasNumbersToo = field.Type == FieldType.Bool && entry.NumericType != FieldType.Bool;
        return new StoredField(column, field, entry)
        {
            BooleanPeriods = hasNumbersToo ? FindBooleans(entry) : null,
            IntegerPeriods = field.Type.IsNumber && entry.SharesTypedSeries ? FindIntegers(entry) : null,
            IsMetric = measurement.MayBeMetric(field.Name),
            IsInCatalog = measurement.Scope.Schema.FieldsOf(Name).ContainsKey(field.Name),
        };
    }

    /// <summary>Returns one selection of some fields of the same namespace. It may also match other series.</summary>
    public SeriesSelection SelectionOf(StoredField[] fields, ScanRequest request)
    {
        LabelMatcher[] all =
        [
            LabelMatcher.OneOf(LabelNames.MetricName, fields.Select(field => field.Entry.MetricName).Distinct()),
            LabelMatcher.OneOf(SchemaNames.FieldLabel, fields.Select(field => field.FieldLabel).Distinct()),
            .. TagMatchersOf(request),
        ];
        return SelectionOf(fields[0].IsColocated ? [.. all, ColocatedCopies.Only] : all, request);
    }

    /// <summary>Selects some columns as rows; returns null unless the table has many short series. The caller applies <see cref="Includes"/>.</summary>
    public TableRows? OpenRows(ScanColumns columns, ScanRequest request) => OpenRows([.. columns.Fields.Select(Find).OfType<StoredField>()], columns, request);

    /// <summary>Like the other overload, given the fields that <see cref="Find"/> has returned.</summary>
    public TableRows? OpenRows(StoredField[] stored, ScanColumns columns, ScanRequest request)
    {
        if (request.IsBySeries || !Array.Exists(stored, field => field.IsInCatalog))
        {
            return null;
        }

        var fields = new RowFields(stored, columns);
        IRowSet? rows = context.Store.Series.SelectRows(fields.QueryOf(SelectionOf([.. TagMatchersOf(request)], request)), context.Stop);
        return rows is null ? null : new TableRows(rows, fields, context);
    }

    /// <summary>Returns those of some fields that have all rows of the others. Fields that were always written together need only one of them.</summary>
    public ScanField[] CoverOf(ScanField[] fields)
    {
        StoredField[] numbers = [.. fields.Select(Find).OfType<StoredField>().Where(field => field is { IsTyped: false, IsMetric: false })];
        var request = new ScanRequest(readable);
        var query = new RowQuery(SelectionOf([.. TagMatchersOf(request)], request), Array.ConvertAll(numbers, field => field.RowField));
        ScanField?[] cover = [.. fields];
        foreach (IGrouping<ulong?, StoredField> alike in numbers.Zip(context.Store.Series.HashTimes(query, context.Stop) ?? [])
            .GroupBy(field => field.Second, field => field.First))
        {
            // Only a float is a value whatever its number.
            StoredField? kept = alike.FirstOrDefault(field => field is { Request.Type: FieldType.Float64, Entry.Types: [FieldType.Float64] });
            foreach (StoredField field in alike.Where(field => alike.Key is not null && kept is not null && field.Column != kept.Column))
            {
                cover[field.Column] = null;
            }
        }

        return [.. cover.OfType<ScanField>()];
    }

    /// <summary>Returns the series of a stored one; null if the conditions exclude it.</summary>
    /// <param name="labels">The stored labels.</param>
    /// <param name="fieldLabels">The labels in which the fields of a row differ, valid until the next call.</param>
    public SourceSeries? SeriesOf(scoped ReadOnlySpan<byte> labels, out ReadOnlySpan<byte> fieldLabels)
    {
        Span<byte> split = memory.Reserve(ref _split, 2 * labels.Length);
        (int tagsEnd, int fieldEnd) = (0, labels.Length);
        for (ReadOnlySpan<byte> rest = labels; !rest.IsEmpty;)
        {
            ReadOnlySpan<byte> from = rest;
            ReadOnlySpan<byte> name = CanonicalLabels.TakeFirst(ref rest).Name;
            ref int end = ref name.SequenceEqual(LabelNames.MetricNameUtf8) || Ascii.Equals(name, SchemaNames.FieldLabel) ? ref fieldEnd : ref tagsEnd;
            from[..^rest.Length].CopyTo(split[end..]);
            end += from.Length - rest.Length;
        }

        fieldLabels = split[labels.Length..fieldEnd];
        return SeriesOf(split[..tagsEnd]);
    }

    /// <summary>Returns the series with some canonical tags; null if the conditions exclude it.</summary>
    public SourceSeries? SeriesOf(scoped ReadOnlySpan<byte> tags)
    {
        if (!_series.TryGetValue(tags, out SourceSeries? series))
        {
            memory.Take(SeriesBytes + (2 * tags.Length));
            series = new SourceSeries(this, Name, LabelSet.FromTrusted(tags));
            _series[tags] = series = Includes?.Invoke(series) == false ? null : series;
        }

        return series;
    }

    private SeriesSelection SelectionOf(LabelMatcher[] all, ScanRequest request) => context.Selection(all, request.Range.Intersect(readable));

    private IEnumerable<LabelMatcher> TagMatchersOf(ScanRequest request) =>
        [.. measurement.Scope.Matchers(), .. matchers, .. request.Groups is { } groups ? MatchersOf(groups) : []];

    private IEnumerable<LabelMatcher> MatchersOf(IReadOnlyList<Group> groups) =>
        groups[0].Tags.Select((tag, i) => LabelMatcher.OneOf(LabelOf(tag.Name), groups.Select(group => group.Tags[i].Value).Distinct()));

    private TimeRange[] FindIntegers(FieldEntry field) =>
    [
        .. from period in field.FloatTypesOverTime(measurement.Scope.Policy!)
           where period.Types.Any(type => type.IsInteger) && !period.Types.Contains(FieldType.Float64)
           select period.Range,
    ];

    private TimeRange[] FindBooleans(FieldEntry field)
    {
        var periods = field.FloatTypesOverTime(measurement.Scope.Policy!).Where(period => period.Types.Contains(FieldType.Bool)).ToArray();
        if (periods.Any(period => period.Types.Length > 1 && period.Range.Overlaps(readable)))
        {
            context.Notes.Warn($"the field {field.Name} has Booleans and numbers in the same period, so 0 and 1 there are read as false and true");
        }

        return [.. periods.Select(period => period.Range)];
    }
}
