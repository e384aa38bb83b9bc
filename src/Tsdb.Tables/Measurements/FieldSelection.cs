using Tsdb.Model.Reading;
using Tsdb.Model.Schema;
using Tsdb.Model.Time;
using Tsdb.Tables.Batches;
using Tsdb.Tables.Fields;
using Tsdb.Tables.Scanning;
using Tsdb.Tables.Storage;
using Tsdb.Tables.Values;

namespace Tsdb.Tables.Measurements;

/// <summary>One selection of several fields: one snapshot of storage, and one call to each shard group. It opens at its first use. Not thread-safe.</summary>
internal sealed class FieldSelection : IDisposable
{
    private readonly MeasurementTable _table;
    private readonly StoredField[] _fields;
    private readonly ScanRequest _request;
    private readonly StatementContext _context;
    private readonly BatchMemory _memory;
    private readonly SeriesSelection _selection;
    private readonly Dictionary<byte[], StoredField>.AlternateLookup<ReadOnlySpan<byte>> _byLabels;
    private readonly List<ISeriesCursor> _cursors = []; // the first, and its forks
    private ExactIntegers? _exact;
    private ExactIntegers? _colocated;

    private FieldSelection(MeasurementTable table, StoredField[] fields, ScanRequest request, RecentTimestamps? recent, StatementContext context)
    {
        (_table, _fields, _request, _context, _memory) = (table, fields, request, context, new BatchMemory(context.Budget));
        _byLabels = fields.ToDictionary(field => field.Labels.Canonical.ToArray(), BytesComparer.Instance).GetAlternateLookup<ReadOnlySpan<byte>>();
        bool isLatest = request.Ends is { Count: 1, FromEnd: true };
        (long stepNs, bool onlyIntegers) = SummariesOf(fields[0], request);
        _selection = table.SelectionOf(fields, request) with
        {
            LatestOnly = isLatest,
            Ends = isLatest ? null : request.Ends,
            ValueFilter = fields is [var only] ? only.Needed : null,
            SummaryStepNs = stepNs,
            SummarizesOnlyIntegers = onlyIntegers,
            RecentTimestamps = recent,
        };
    }

    private FieldSelection(FieldSelection original, RecentTimestamps? recent)
    {
        (_table, _fields, _request, _context) = (original._table, original._fields, original._request, original._context);
        (_byLabels, _selection, _memory) = (original._byLabels, original._selection, new BatchMemory(_context.Budget));
        _cursors.Add(original.Cursor.Fork(recent)!);
    }

    public bool HasRandomAccess => !_selection.Range.IsEmpty && Cursor.HasRandomAccess;

    private ISeriesCursor Cursor
    {
        get
        {
            if (_cursors.Count == 0)
            {
                _cursors.Add((_fields[0].IsTyped ? _context.Store.TypedSeries : _context.Store.Series).Select(_selection, _context.Stop));
            }

            return _cursors[0];
        }
    }

    /// <summary>Returns one selection for each namespace, unless a field is read as several types, or fields take different summaries.</summary>
    public static FieldSelection[] Of(MeasurementTable table, StoredField[] fields, ScanRequest request, StatementContext context)
    {
        RecentTimestamps? recent = fields.Length > 1 && request is { IsByColumn: false, Ends: null } ? new RecentTimestamps() : null;
        return
        [
            .. from same in fields.GroupBy(field => (field.Entry.Name, field.IsTyped))
               from field in same.Index()
               group field.Item by (field.Item.IsTyped, field.Index, SummariesOf(field.Item, request)) into together
               select new FieldSelection(table, [.. together], request, recent, context),
        ];
    }

    /// <summary>Returns a reader on each wanted stored series in turn, and then closes the selection.</summary>
    public IEnumerable<(SourceSeries Series, int Column, StoredReader Reader)> ReadInOrder()
    {
        using (this)
        {
            if (_request.MayWantNothing && HasRandomAccess && !List().Any(stored => _request.IsWanted(stored.Series, stored.Field.Column)))
            {
                yield break;
            }

            StoredReader reader = CreateReader(_request.Shortcut);
            while (!_selection.Range.IsEmpty && Cursor.MoveNext())
            {
                if (Identify(Cursor.Labels) is (var series, var field) && _request.IsWanted(series, field.Column))
                {
                    reader.Open(series, field, Cursor);
                    yield return (series, field.Column, reader);
                }
            }
        }
    }

    /// <summary>Lists the stored series of a local selection, without reading them.</summary>
    public IEnumerable<(SourceSeries Series, StoredField Field, int Position)> List()
    {
        for (int position = 0; position < Cursor.CountEstimate; position++)
        {
            if (Identify(Cursor.LabelsAt(position)) is (var series, var field))
            {
                yield return (series, field, position);
            }
        }
    }

    /// <inheritdoc cref="ISeriesCursor.DescribeChunks"/>
    public void DescribeChunks(int position, List<(TimeRange Range, int Count)> chunks) => Cursor.DescribeChunks(position, chunks);

    /// <summary>Estimates, from one series, how many more samples of a local selection are in chunks longer than a span than in the others.</summary>
    public double EstimateSamplesInLongChunks(long spanNs)
    {
        List<(TimeRange Range, int Count)> chunks = [];
        if (Cursor.CountEstimate > 0)
        {
            DescribeChunks(Cursor.CountEstimate / 2, chunks);
        }

        return Cursor.CountEstimate * chunks.Sum(chunk =>
            SeriesPieces.RowsWithin(_selection.Range, chunk.Range, chunk.Count) * (SeriesPieces.LengthOf(chunk.Range) > spanNs ? 1 : -1));
    }

    /// <summary>Returns the same local selection for another thread.</summary>
    public FieldSelection Fork(RecentTimestamps recent) => new(this, _selection.RecentTimestamps is null ? null : recent);

    /// <summary>Returns a function that opens a field of a series at its listed position, independently of the other fields.</summary>
    public Func<SourceSeries, int, TimeRange?, FieldReader> OpenerOf(StoredField field)
    {
        (ISeriesCursor fork, StoredReader reader) = (Cursor.Fork()!, CreateReader(shortcut: null));
        _cursors.Add(fork);
        return (series, position, part) =>
        {
            fork.MoveTo(position, part);
            reader.Open(series, field, fork);
            return reader;
        };
    }

    public void Dispose()
    {
        _exact?.Dispose();
        _colocated?.Dispose();
        _cursors.ForEach(cursor => cursor.Dispose());
        _cursors.Clear();
        _memory.Dispose();
    }

    private static (long StepNs, bool OnlyIntegers) SummariesOf(StoredField field, ScanRequest request) =>
        request.Shortcut is not null && field.Request.Type is FieldType.Float64 or FieldType.Signed64 && request.SummaryStepNs(field.Column) is > 0 and var step
            ? (step, field.Request.Type == FieldType.Signed64)
            : default;

    private (SourceSeries, StoredField)? Identify(ReadOnlySpan<byte> labels)
    {
        _context.Budget.ThrowIfStopped();
        labels = _fields[0].IsColocated ? ColocatedCopies.FloatOf(labels).Canonical : labels;
        return _table.SeriesOf(labels, out ReadOnlySpan<byte> own) is { } series && _byLabels.TryGetValue(own, out StoredField? field) ? (series, field) : null;
    }

    private StoredReader CreateReader(RunShortcut? shortcut) => _fields[0].IsTyped
        ? new OpaqueReader(_memory, _context) { Shortcut = shortcut }
        : new NumberReader(FindExact, _memory, _context) { Shortcut = shortcut, ReadsEnds = _request.Ends is not null };

    private FieldValue FindExact(SourceSeries series, StoredField field, long timeNs, double number)
    {
        FieldValue copy = (_exact ??= CreateCopies(isColocated: false)).Find(series, field.Column, timeNs);
        if (copy.RoundsTo(number) || !field.Entry.Types.Any(type => type.IsInteger))
        {
            return copy;
        }

        FieldValue colocated = (_colocated ??= CreateCopies(isColocated: true)).Find(series, field.Column, timeNs);
        return colocated.RoundsTo(number) ? colocated : copy;
    }

    private ExactIntegers CreateCopies(bool isColocated) =>
        new(_table, [.. _fields.Select(field => field with { IsTyped = true, IsColocated = isColocated, Needed = null })], _request, _context);
}
