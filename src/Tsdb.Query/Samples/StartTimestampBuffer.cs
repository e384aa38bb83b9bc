using Tsdb.Model.Reading;
using Tsdb.Query.Evaluation;
using Tsdb.Query.Evaluation.Memory;

namespace Tsdb.Query.Samples;

/// <summary>The start timestamps of one series' samples, 0 where unknown; most series have none. Not thread-safe; dispose it to return the array.</summary>
internal sealed class StartTimestampBuffer : IDisposable
{
    private const int InitialCapacity = 512;
    private readonly QueryContext _context;
    private long[] _timestampsNs = [];
    private int _charged; // capacity charged to the budget; the pooled array may be longer
    private int _count; // samples so far once one has a start timestamp; 0 before

    /// <summary>Creates an empty buffer that is charged to the query's budget.</summary>
    public StartTimestampBuffer(QueryContext context) => _context = context;

    /// <summary>One start timestamp per sample, or empty if no sample has one.</summary>
    public ReadOnlySpan<long> TimestampsNs => _timestampsNs.AsSpan(0, _count);

    public void Clear() => _count = 0;

    /// <summary>Appends the start timestamps of the reader's current run, which follows <paramref name="before"/> samples.</summary>
    public void Add(IColumnReader reader, int before)
    {
        ref readonly ColumnRun run = ref reader.Current;
        bool isWanted = run.HasStartTimestamps && _context.Features.StartTimestamps;
        if (!isWanted && _count == 0)
        {
            return;
        }

        EnsureCapacity(before + run.Count);
        _timestampsNs.AsSpan(_count, before - _count).Clear();
        _count = before + run.Count;
        Span<long> added = _timestampsNs.AsSpan(before, run.Count);
        if (isWanted)
        {
            reader.ReadStartTimestamps(added);
        }
        else
        {
            added.Clear();
        }
    }

    /// <summary>Moves a start timestamp to another index, if there are any.</summary>
    public void Move(int from, int to)
    {
        if (_count > 0)
        {
            _timestampsNs[to] = _timestampsNs[from];
        }
    }

    /// <summary>Truncates the buffer.</summary>
    public void Truncate(int count) => _count = Math.Min(_count, count);

    /// <inheritdoc/>
    public void Dispose()
    {
        _count = 0;
        Release();
        _timestampsNs = [];
    }

    private void EnsureCapacity(int count)
    {
        if (count <= _timestampsNs.Length)
        {
            return;
        }

        int capacity = Math.Max(count, Math.Max(InitialCapacity, _timestampsNs.Length * 2));
        _context.Budget.Take(0, (long)capacity * sizeof(long));
        long[] timestampsNs = LargeArrays.Rent<long>(capacity);
        TimestampsNs.CopyTo(timestampsNs);
        Release();
        _charged = capacity;
        _timestampsNs = timestampsNs;
    }

    private void Release()
    {
        if (_charged > 0)
        {
            LargeArrays.Return(_timestampsNs);
            _context.Budget.Give(0, (long)_charged * sizeof(long));
            _charged = 0;
        }
    }
}
