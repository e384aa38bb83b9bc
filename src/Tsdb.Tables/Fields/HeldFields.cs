using Tsdb.Tables.Batches;
using Tsdb.Tables.Scanning;

namespace Tsdb.Tables.Fields;

/// <summary>A copy of the fields of a slice, for sources that return one stored series after another. Reusable; not thread-safe.</summary>
internal sealed class HeldFields(int columnCount, BatchMemory memory) : IFieldSet
{
    private const int SeriesBytes = 80;

    private readonly Reader?[] _columns = new Reader?[columnCount];
    private readonly Dictionary<SourceSeries, (int Start, int Count)[]> _places = [];
    private int _chargedSeries;

    public IEnumerable<SourceSeries> Series => _places.Keys;

    /// <summary>Replaces the contents, and returns the number of values. The batches of each field of a series must be consecutive.</summary>
    public long Load(IEnumerable<SeriesRows> fields, Allowance? allowance)
    {
        _places.Clear();
        Array.ForEach(_columns, column => column?.Held.Clear());
        foreach ((SourceSeries series, Batch rows, int column) in fields)
        {
            BatchBuffer held = (_columns[column] ??= new Reader(new BatchBuffer(columnCount: 1, memory))).Held;
            ref (int Start, int Count) place = ref PlacesOf(series)[column];
            if (place.Count == 0)
            {
                place.Start = held.Count;
                allowance?.AddSeries(2 * sizeof(long));
            }

            place.Count += rows.Count;
            long bytes = held.Append(rows);
            allowance?.Take(bytes);
        }

        return _columns.Sum(column => (long)(column?.Held.Count ?? 0));
    }

    public bool Has(SourceSeries series, int column) => _places.GetValueOrDefault(series)?[column].Count > 0;

    public FieldReader Open(SourceSeries series, int column) => _columns[column]!.At(_places[series][column]);

    private (int Start, int Count)[] PlacesOf(SourceSeries series)
    {
        if (!_places.TryGetValue(series, out (int, int)[]? places))
        {
            if (_places.Count == _chargedSeries)
            {
                memory.Take(SeriesBytes + (2L * sizeof(int) * columnCount));
                _chargedSeries++;
            }

            _places.Add(series, places = new (int, int)[columnCount]);
        }

        return places;
    }

    private sealed class Reader(BatchBuffer held) : FieldReader
    {
        private (int Start, int Count) _place;
        private bool _isRead;

        public BatchBuffer Held => held;

        public Reader At((int Start, int Count) place)
        {
            (_place, _isRead) = (place, false);
            Restart();
            return this;
        }

        protected override ReadOnlyMemory<long> NextRun(long fromNs)
        {
            ReadOnlyMemory<long> times = _isRead ? default : held.Times.Slice(_place.Start, _place.Count);
            _isRead = true;
            return times;
        }

        protected override ColumnVector DecodeRun() => held[0].Values.Slice(_place.Start, _place.Count);
    }
}
