using Tsdb.Model.Rollups;
using Tsdb.Model.Time;

namespace Tsdb.Query.Functions.Windows;

/// <summary>Finds the rollups of each step's window, for one series.</summary>
/// <remarks>
/// Where raw samples have expired, window edges may fall inside rollups. The window then uses the rollups that end within it, which rounds both edges down to
/// rollup boundaries. A window too short for any rollup uses the last one before its end.
/// </remarks>
/// <param name="rollups">The series' rollups.</param>
/// <param name="windows">The window of each step. Steps must be requested in ascending order.</param>
internal ref struct RollupWindows(ReadOnlySpan<Rollup> rollups, WindowEdges windows)
{
    private readonly ReadOnlySpan<Rollup> _rollups = rollups;
    private readonly ReadOnlySpan<long> _startsNs = windows.StartsNs;
    private readonly ReadOnlySpan<long> _endsNs = windows.EndsNs;
    private int _first;
    private int _end;

    /// <summary>Finds the window of a step. Returns false if it is empty.</summary>
    public bool TryGet(int step, out RollupWindow window)
    {
        long endNs = _endsNs[step];
        long startNs = _startsNs[step];
        while (_end < _rollups.Length && _rollups[_end].EndNs <= endNs)
        {
            _end++;
        }

        while (_first < _end && _rollups[_first].EndNs <= startNs)
        {
            _first++;
        }

        if (_first == _end && (_end == 0 || !Reaches(_rollups[_end - 1], startNs, endNs)))
        {
            window = default;
            return false;
        }

        int first = Math.Min(_first, _end - 1);
        ReadOnlySpan<Rollup> held = _rollups[first.._end];
        window = held[0].StartNs < startNs
            ? Moved(first, held, startNs, endNs)
            : new RollupWindow { First = first, Rollups = held, StartNs = startNs, EndNs = endNs, Share = 1 };
        return true;
    }

    // True if the window is within one rollup, or between this rollup and a next one that ends after the window.
    private static bool Reaches(in Rollup last, long startNs, long endNs) =>
        last.LengthNs > endNs - startNs && endNs - last.EndNs < last.LengthNs;

    private static RollupWindow Moved(int first, ReadOnlySpan<Rollup> rollups, long startNs, long endNs)
    {
        long movedEndNs = EdgeBefore(endNs, rollups[^1].LengthNs);
        long movedStartNs = Math.Min(EdgeBefore(startNs, rollups[0].LengthNs), movedEndNs - rollups[^1].LengthNs);
        double share = (endNs - startNs) / (double)(movedEndNs - movedStartNs);
        return new RollupWindow { First = first, Rollups = rollups, StartNs = movedStartNs, EndNs = movedEndNs, Share = share };
    }

    private static long EdgeBefore(long timestampNs, long lengthNs)
    {
        long rest = timestampNs % lengthNs;
        return Timestamps.AddSaturating(timestampNs, -(rest < 0 ? rest + lengthNs : rest));
    }
}
