using Tsdb.Storage.Head.Series;

namespace Tsdb.Storage.Head.Shards;

/// <summary>Decides when the idle series of a shard are evicted. Guarded by the shard's lock.</summary>
internal sealed class SeriesEviction(Lock gate, SlotMarks marks, int seriesCount, TimeProvider time)
{
    private readonly IdleSeries _idle = new(gate, marks);
    private readonly RotationQueue _rotations = new(time);
    private uint _activeGeneration = 1; // the SlotMarks generation in which the active memtable started
    private long _epoch;
    private bool _hasEvicted; // in this generation

    /// <summary>Measures the active memtable.</summary>
    public ChurnMeter Churn { get; } = new(seriesCount);

    public long Epoch => Volatile.Read(ref _epoch);

    public bool IsRotationDue => Churn.IsDue && _rotations.Count == 0;

    /// <summary>True while an eviction is pending after a rotation.</summary>
    public bool IsPending
    {
        get
        {
            lock (gate)
            {
                return _rotations.Count > 0;
            }
        }
    }

    public void AdvanceEpoch(int steps) => Volatile.Write(ref _epoch, _epoch + steps);

    public void BeginGeneration(FrozenMemtable? frozen, long since)
    {
        marks.BeginGeneration();
        _rotations.Add(new Rotation(frozen, Churn.IsDue ? marks.Generation : _activeGeneration, since, Churn.IsDue));
        Churn.Reset();
        _activeGeneration = marks.Generation;
        AdvanceEpoch(_hasEvicted ? 1 : 0); // makes caches drop the keys of evicted series
        _hasEvicted = false;
    }

    /// <summary>
    /// Evicts idle series (see <see cref="IdleSeries"/>) once their samples are flushed and <paramref name="grace"/> has passed since the rotation, so that
    /// in-flight writes with their handles can finish. After a churn rotation, also waits until the active series have been written again. Called only by the
    /// flush loop.
    /// </summary>
    /// <returns>The number of series evicted.</returns>
    public int Evict(TimeSpan grace, Func<MemtableSet> memtables, SeriesTable series, Action<SeriesTable> swap)
    {
        uint? idleBefore;
        lock (gate)
        {
            idleBefore = _rotations.TakeCompleted(grace, memtables(), Churn.AreSeriesRewritten(memtables().Active.SampleCount));
        }

        return idleBefore is not { } generation ? 0 : _idle.Evict(series, generation, rebuilt =>
        {
            swap(rebuilt);
            _hasEvicted = true;
            AdvanceEpoch(1); // makes callers revalidate cached handles
        });
    }
}
