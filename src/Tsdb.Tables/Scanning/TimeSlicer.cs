using Tsdb.Model.Time;
using Tsdb.Tables.Time;

namespace Tsdb.Tables.Scanning;

/// <summary>Returns the times at which the series start in a range, in the direction of a scan and in any order; none if the range has no rows.</summary>
/// <param name="range">The range.</param>
/// <param name="isEstimate">True if the answer may miss rows.</param>
internal delegate long[] StartFinder(TimeRange range, bool isEstimate);

/// <summary>Cuts a range into successive slices from either end. Their length adapts to what they hold, and periods without rows are skipped.</summary>
/// <remarks>Storage reads forward only, so this is also the way to search from the end.</remarks>
/// <param name="range">The range.</param>
/// <param name="isDescending">True to start at its end.</param>
/// <param name="firstRows">The rows, or windows, that the first slice should have.</param>
/// <param name="findStarts">Finds the next rows.</param>
internal sealed class TimeSlicer(TimeRange range, bool isDescending, int firstRows, StartFinder findStarts)
{
    /// <summary>The factor between the lengths of slices if nothing better is known.</summary>
    public const int Growth = 8;

    private const long TypicalIntervalNs = 10 * Timestamps.NsPerSecond;

    private TimeRange _rest = range;
    private long? _startNs; // of the rows in the rest; null if it must be found
    private bool _isStartEstimated = true; // the first slice then reaches to the edge of the range
    private long _spanNs; // from the start to the end of the next slice; 0 before the first

    /// <summary>Set if no window may be cut.</summary>
    public Windowing? Windows { private get; init; }

    public TimeRange Current { get; private set; }

    /// <summary>Proposes the next slice, to be accepted or rejected; returns false at the end.</summary>
    public bool MoveNext()
    {
        if (_rest.IsEmpty || (_startNs ??= FindStart()) is not { } startNs)
        {
            return false;
        }

        long endNs = Timestamps.AddSaturating(startNs, isDescending ? 1 - _spanNs : _spanNs - 1);
        if (Windows?.Of(endNs) is { } window)
        {
            endNs = isDescending ? window.StartNs : Math.Max(endNs, window.EndNs - 1);
        }

        endNs = Math.Clamp(endNs, _rest.MinTimeNs, _rest.MaxTimeNs);
        Current = isDescending ? _rest with { MinTimeNs = endNs } : _rest with { MaxTimeNs = endNs };
        return true;
    }

    /// <summary>Moves beyond the current slice.</summary>
    /// <param name="growth">The factor for the length of the next.</param>
    /// <param name="mayHaveGap">True if the next rows may be far away, or not exist.</param>
    public void Accept(double growth, bool mayHaveGap)
    {
        _rest = Current == _rest ? new TimeRange(long.MaxValue, long.MinValue)
            : isDescending ? _rest with { MaxTimeNs = Current.MinTimeNs - 1 }
            : _rest with { MinTimeNs = Current.MaxTimeNs + 1 };
        _startNs = mayHaveGap ? null : isDescending ? _rest.MaxTimeNs : _rest.MinTimeNs;
        _isStartEstimated = false;
        _spanNs = ToSpan(_spanNs * Math.Min(growth, Growth * Growth));
    }

    /// <summary>Asks for a shorter slice in place of the current one, which must be longer than an instant.</summary>
    public void Reject()
    {
        _spanNs = ToSpan(Math.Min(_spanNs, (double)((Int128)Current.MaxTimeNs - Current.MinTimeNs)) / Growth);
        _startNs = _isStartEstimated ? null : _startNs;
        _isStartEstimated = false;
    }

    private static long ToSpan(double spanNs) => Math.Max(1, long.CreateSaturating(spanNs));

    private long? FindStart()
    {
        long[] startsNs = findStarts(_rest, _isStartEstimated);
        if (startsNs is [] && _isStartEstimated)
        {
            startsNs = findStarts(_rest, _isStartEstimated = false);
        }

        if (startsNs is [])
        {
            return null;
        }

        Array.Sort(startsNs);
        if (isDescending)
        {
            Array.Reverse(startsNs);
        }

        if (!_isStartEstimated)
        {
            _rest = isDescending ? _rest with { MaxTimeNs = startsNs[0] } : _rest with { MinTimeNs = startsNs[0] };
        }

        _spanNs = _spanNs > 0 ? _spanNs : ToSpan(GuessSpan(startsNs));
        return startsNs[0];
    }

    // The series that start in a span have at least one row each in it.
    private double GuessSpan(long[] startsNs)
    {
        if (Windows?.Length.Nanoseconds is > 0 and long windowNs)
        {
            return (double)windowNs * firstRows;
        }

        int known = startsNs.Length >= firstRows ? firstRows : (startsNs.Length + 1) / 2;
        double spanNs = Math.Abs((double)((Int128)startsNs[known - 1] - startsNs[0]));
        return known == firstRows && known > 1 ? spanNs + 1
            : spanNs > 0 ? spanNs * firstRows / known
            : (double)TypicalIntervalNs * firstRows / startsNs.Length;
    }
}
