using Tsdb.Model.Reading;
using Tsdb.Tables.Batches;

namespace Tsdb.Tables.Fields;

/// <summary>Keeps the first or the last values of one field of a series. Reusable; not thread-safe.</summary>
internal sealed class EndBuffer(SampleEnds ends, BatchMemory memory)
{
    private BatchBuffer _older = new(columnCount: 1, memory);
    private BatchBuffer _newer = new(columnCount: 1, memory);

    public bool IsFull => _older.Count + _newer.Count >= ends.Count;

    public bool WantsMore => ends.FromEnd || !IsFull;

    public long SizeBytes => _older.SizeBytes + _newer.SizeBytes;

    public void Clear()
    {
        _older.Clear();
        _newer.Clear();
    }

    public void Add(in Batch values)
    {
        if (_newer.Count >= ends.Count)
        {
            (_older, _newer) = (_newer, _older);
            _newer.Clear();
        }

        int count = Math.Min(values.Count, ends.FromEnd ? ends.Count : ends.Count - _newer.Count);
        _newer.Append(values.Slice(ends.FromEnd ? values.Count - count : 0, count));
    }

    /// <summary>Returns the values. Call it once for each series.</summary>
    public Batch Finish()
    {
        BatchBuffer all = _newer;
        if (_newer.Count < ends.Count && _older.Count > 0)
        {
            (all = _older).Append(_newer.Rows);
        }

        int count = Math.Min(all.Count, ends.Count);
        return all.Rows.Slice(all.Count - count, count);
    }
}
