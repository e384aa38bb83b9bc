using Tsdb.Model.Reading;
using Tsdb.Tables.Batches;
using Tsdb.Tables.Time;

namespace Tsdb.Tables.Fields;

/// <summary>Reads one field of a series in runs, whose values are decoded only if they are asked for. Reusable; not thread-safe.</summary>
/// <remarks>A stored sample that is no value of the field, such as a staleness marker, is null.</remarks>
internal abstract class FieldReader
{
    private int _taken;
    private bool _isAtEnd;
    private bool _isDecoded;
    private ColumnVector _values;

    /// <summary>The times of the rest of the current run.</summary>
    public ReadOnlyMemory<long> Times { get; private set; }

    /// <summary>True if the current or described run is known to have no nulls, without decoding it.</summary>
    public virtual bool HasNoNulls => false;

    /// <summary>Identifies the times of the current run if it has no nulls; otherwise null.</summary>
    public virtual (ulong Id, int Count)? DenseTimes => null;

    /// <summary>Describes the next run once the current one is taken; null if there is none, or if that needs decoding.</summary>
    public virtual ColumnRun? DescribeNext() => null;

    /// <summary>Skips the run that was described.</summary>
    public virtual void SkipNext() => throw new InvalidOperationException();

    /// <summary>Moves to the next sample at or after a time; returns false if there is none.</summary>
    public bool TrySeek(long timeNs)
    {
        Take(Times.Span.CountBefore(timeNs));
        while (Times.IsEmpty && !_isAtEnd)
        {
            (Times, _taken, _isDecoded) = (NextRun(timeNs), 0, false);
            _isAtEnd = Times.IsEmpty;
            Take(Times.Span.CountBefore(timeNs));
        }

        return !Times.IsEmpty;
    }

    /// <summary>Returns the values at the first <see cref="Times"/>, valid until the next run.</summary>
    public ColumnVector Peek(int count)
    {
        if (!_isDecoded)
        {
            (_values, _isDecoded) = (DecodeRun(), true);
        }

        return _values.Slice(_taken, count);
    }

    public void Take(int count) => (Times, _taken) = (Times[count..], _taken + count);

    protected void Restart() => (Times, _isAtEnd) = (default, false);

    /// <summary>Returns the times of the next run, which may omit those before a time; none at the end.</summary>
    protected abstract ReadOnlyMemory<long> NextRun(long fromNs);

    protected abstract ColumnVector DecodeRun();
}
