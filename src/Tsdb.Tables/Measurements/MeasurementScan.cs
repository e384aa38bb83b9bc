using Tsdb.Model.Reading;
using Tsdb.Model.Time;
using Tsdb.Tables.Batches;
using Tsdb.Tables.Fields;
using Tsdb.Tables.Rows;
using Tsdb.Tables.Scanning;
using Tsdb.Tables.Storage;

namespace Tsdb.Tables.Measurements;

/// <summary>Reads the rows of a measurement. All fields of a row come from one selection in each namespace.</summary>
/// <remarks>
/// Local fields are read side by side. Shard groups and the storage tier return one stored series after another, so their fields are held for a slice of time.
/// </remarks>
internal sealed class MeasurementScan : SeriesScan
{
    private const int MaxEndRows = 4096;
    private const int MaxFieldsInPlace = 64;
    private const int MinSamplesWithoutShortcut = 1 << 17;

    private readonly MeasurementTable _table;
    private readonly StoredField[] _fields;

    public MeasurementScan(MeasurementTable table, ScanColumns columns, StatementContext context)
        : base(table, columns, context)
    {
        StoredField[] fields = [.. columns.Fields.Select(table.Find).OfType<StoredField>()];
        (_table, _fields) = (table, fields.Any(MakesRows) ? fields : []);
    }

    public override bool ReadsEnds(ScanRequest request) => Columns.Condition is null && request.Ends?.Count <= MaxEndRows;

    public override IEnumerable<(SourceSeries Series, int Column, long TimeNs)> FindBounds(ScanRequest request, bool fromEnd, bool isEstimate)
    {
        StoredField[] fields = [.. _fields.Where(MakesRows).Take(isEstimate ? 1 : int.MaxValue).Select(field => field with { Needed = null })];
        request = request with { Ends = new SampleEnds(1, fromEnd), Shortcut = null };
        foreach (FieldSelection selection in FieldSelection.Of(_table, fields, request, Context))
        {
            foreach ((SourceSeries series, int column, StoredReader reader) in selection.ReadInOrder())
            {
                long? boundNs = null;
                for (; (fromEnd || boundNs is null) && reader.TrySeek(long.MinValue); reader.Take(reader.Times.Length))
                {
                    boundNs = reader.Times.Span[fromEnd ? ^1 : 0];
                }

                if (boundNs is { } timeNs)
                {
                    yield return (series, column, timeNs);
                }
            }
        }
    }

    public override IEnumerable<long> FindStarts(ScanRequest request, bool fromEnd, bool isEstimate) =>
        ByPeriod(request, part => base.FindStarts(part, fromEnd, isEstimate), (rows, period) => rows.EstimateEnds(period, fromEnd));

    protected override IEnumerable<SeriesRows> ReadColumns(ScanRequest request) => Columns.Condition is null
        ? ByPeriod(request, ReadFields, (rows, period) => ReadPacked(rows, period, request))
        : base.ReadColumns(request);

    protected override IEnumerable<SeriesRows> ReadRows(ScanRequest request) =>
        ByPeriod(request, JoinFields, (rows, period) => ReadPacked(rows, period, request with { IsByColumn = false }));

    private IEnumerable<T> ByPeriod<T>(ScanRequest request, Func<ScanRequest, IEnumerable<T>> ofSeries, Func<TableRows, RowPeriod, IEnumerable<T>> ofRows)
    {
        using TableRows? rows = _table.OpenRows(_fields, Columns, request);
        IEnumerable<T> items = rows?.Periods.SelectMany(period => period.IsBySeries ? ofSeries(request with { Range = period.Range }) : ofRows(rows, period))
            ?? ofSeries(request);
        foreach (T item in items)
        {
            yield return item;
        }
    }

    // A shortcut changes the state of the caller, so it must run on that thread.
    private bool SuitsWorkers(ScanRequest request, FieldSelection[] selections) =>
        request is { IsDrained: true, RowShortcut: null } and ({ Shortcut: null } or { MaxShortcutNs: not null })
        && IndexedFields.Suits(_fields.Length, Context.Budget) && selections.Length > 0 && selections.All(selection => selection.HasRandomAccess)
        && (request.Shortcut is null || selections[0].EstimateSamplesInLongChunks(request.MaxShortcutNs!.Value) >= MinSamplesWithoutShortcut);

    private IEnumerable<SeriesRows> ReadFields(ScanRequest request)
    {
        var scan = new ColumnScan(_table, _fields, Context);
        return Read(request, selections => SuitsWorkers(request, selections)
            ? new ParallelScan(request, Columns, scan.CreateReader, Context).Read(selections)
            : scan.Read(request, selections));
    }

    private IEnumerable<SeriesRows> Read(ScanRequest request, Func<FieldSelection[], IEnumerable<SeriesRows>> read)
    {
        FieldSelection[] selections = FieldSelection.Of(_table, _fields, request, Context);
        try
        {
            foreach (SeriesRows rows in read(selections))
            {
                yield return rows;
            }
        }
        finally
        {
            Array.ForEach(selections, selection => selection.Dispose());
        }
    }

    private IEnumerable<SeriesRows> ReadPacked(TableRows rows, RowPeriod period, ScanRequest request) =>
        new PackedSeriesScan(_table, Columns, request, Context).Read(rows, period);

    private IEnumerable<SeriesRows> JoinFields(ScanRequest request)
    {
        ScanRequest whole = request with { IsByColumn = false, IsWanted = (series, _) => IsWanted(series, request, readers: null) };
        return _fields.Length == 0 ? [] : Read(whole, selections => SuitsWorkers(request, selections)
            ? new ParallelScan(whole, Columns, CreateJoiner, Context).Read(selections)
            : JoinInOrder(request, whole, selections));
    }

    private IEnumerable<SeriesRows> JoinInOrder(ScanRequest request, ScanRequest whole, FieldSelection[] selections)
    {
        using var memory = new BatchMemory(Context.Budget);
        var joiner = new RowJoiner(Columns, memory, Context) { Shortcut = request.RowShortcut };
        foreach (SourceSeries series in OpenSeries(whole, selections, joiner.Readers, memory))
        {
            while (IsWanted(series, request, joiner.Readers) && joiner.TryRead(series, out Batch rows))
            {
                yield return new SeriesRows(series, rows);
            }
        }
    }

    private PieceReader CreateJoiner(IndexedFields fields, BatchMemory memory)
    {
        var joiner = new RowJoiner(Columns, memory, Context);
        return Join;

        IEnumerable<SeriesRows> Join(IEnumerable<SeriesPart> piece)
        {
            joiner.Restart();
            foreach ((SourceSeries series, _, TimeRange range) in piece)
            {
                foreach (StoredField field in _fields)
                {
                    joiner.Readers[field.Column] = fields.Has(series, field.Column) ? fields.Open(series, field.Column, range) : null;
                }

                while (joiner.TryRead(series, out Batch rows))
                {
                    yield return new SeriesRows(series, rows);
                }
            }
        }
    }

    private bool MakesRows(StoredField field) => field.Column < Columns.RowFieldCount;

    // Given the readers, only the fields count that have more values.
    private bool IsWanted(SourceSeries series, ScanRequest request, FieldReader?[]? readers)
    {
        foreach (StoredField field in _fields)
        {
            if (MakesRows(field) && (readers is null || readers[field.Column] is not null) && request.IsWanted(series, field.Column))
            {
                return true;
            }
        }

        return false;
    }

    // Returns each series after it has set the readers of its fields.
    private IEnumerable<SourceSeries> OpenSeries(ScanRequest request, FieldSelection[] selections, FieldReader?[] readers, BatchMemory memory)
    {
        if (request.Ends is null && _fields.Length == 1)
        {
            foreach ((SourceSeries series, int column, StoredReader reader) in selections[0].ReadInOrder())
            {
                readers[column] = reader;
                yield return series;
            }

            yield break;
        }

        // A slice is held anyway, and one reader that copies a wide table costs less than a reader with buffers for each field.
        bool isWideSlice = request.Allowance is not null && Columns.ReturnedCount > MaxFieldsInPlace;
        bool isInPlace = request.Ends is null && !isWideSlice && IndexedFields.Suits(_fields.Length, Context.Budget) && selections[0].HasRandomAccess;
        foreach (IFieldSet fields in isInPlace ? [new IndexedFields(selections, readers.Length, memory)] : HoldSlices(request, selections, memory))
        {
            foreach (SourceSeries series in fields.Series.Where(series => request.IsWanted(series, 0)))
            {
                foreach (StoredField field in _fields)
                {
                    readers[field.Column] = fields.Has(series, field.Column) ? fields.Open(series, field.Column) : null;
                }

                yield return series;
            }
        }
    }

    private IEnumerable<IFieldSet> HoldSlices(ScanRequest request, FieldSelection[] ofWholeRange, BatchMemory memory)
    {
        (var held, var scan) = (new HeldFields(Columns.Fields.Length, memory), new ColumnScan(_table, _fields, Context));
        FieldSelection[]? unread = ofWholeRange;
        RareMatches? matches = null;
        if (Array.Find(_fields, field => field.Needed is not null) is { } tested)
        {
            Array.ForEach(ofWholeRange, selection => selection.Dispose());
            unread = null;
            matches = RareMatches.Find(new ColumnScan(_table, [tested], Context).Read(request), tested.Needed!);
            request = matches?.Narrow(request) ?? request;
        }

        if (request.Allowance is not null)
        {
            Load(request);
            return [held];
        }

        var slices = new SliceReader(Load, Context.Budget);
        return slices.TryRead(request) ? [held] : slices.ReadSpans([this], request, isDescending: false, () => int.MaxValue).Select(_ => held);

        long Load(ScanRequest slice)
        {
            IEnumerable<SeriesRows> values = scan.Read(slice, unread);
            unread = null;
            return held.Load(matches?.Filter(values, Context.Budget) ?? values, slice.Allowance);
        }
    }
}
