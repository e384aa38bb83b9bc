using Tsdb.Model.Time;
using Tsdb.Query.Evaluation;
using Tsdb.Query.Syntax.Tree;

namespace Tsdb.Query.Samples;

/// <summary>The time window of each step of a grid, after applying <c>@</c> and <c>offset</c>.</summary>
/// <param name="Grid">The steps.</param>
/// <param name="Fixed">The <c>@</c> time, used for every step; null without <c>@</c>.</param>
/// <param name="OffsetMs">How far back <c>offset</c> shifts, in milliseconds; negative looks ahead.</param>
/// <param name="LengthNs">The window's length in nanoseconds: (end - length, end].</param>
internal readonly record struct WindowGrid(StepGrid Grid, QueryTime? Fixed, long OffsetMs, long LengthNs)
{
    /// <summary>How samples outside a window's edges are used.</summary>
    public RangeEdges Edges { get; init; }

    /// <summary>How far beyond an edge to search for such a sample, in nanoseconds.</summary>
    public long ReachNs { get; init; }

    /// <summary>The number of steps.</summary>
    public int Count => Grid.Count;

    /// <summary>True if all selected samples are in one window, which is long enough to contain whole chunks.</summary>
    public bool IsOneLongWindow => Count == 1 && Edges == RangeEdges.Plain && LengthNs >= 6 * 3600 * Timestamps.NsPerSecond;

    /// <summary>The inclusive end of a step's window.</summary>
    public long EndNs(int step)
    {
        QueryTime time = Fixed ?? Grid.Time(step);
        return (time with { Ms = Timestamps.AddSaturating(time.Ms, -OffsetMs) }).ClampedNs;
    }

    /// <summary>The exclusive start of a step's window.</summary>
    public long StartNs(int step) => Timestamps.AddSaturating(EndNs(step), -LengthNs);

    /// <summary>The interval between window ends, in nanoseconds; 0 if all windows end at the same time.</summary>
    public long StepNs => Fixed is null && Count > 1 ? Grid.Step.ClampedNs : 0;

    /// <summary>The greatest common divisor of all window edges, in nanoseconds since the Unix epoch; at least 1.</summary>
    public long EdgeNs
    {
        get
        {
            long edgeNs = Divisor(EndNs(0), LengthNs);
            return Math.Max(1, StepNs > 0 ? Divisor(edgeNs, StepNs) : edgeNs);
        }
    }

    /// <summary>The time range of all windows, including any search distance beyond their edges.</summary>
    public TimeRange SampleRange => new(
        Timestamps.AddSaturating(StartNs(0), 1 - (Edges == RangeEdges.Plain ? 0 : ReachNs)),
        Timestamps.AddSaturating(EndNs(Count - 1), Edges == RangeEdges.Smoothed ? ReachNs : 0));

    // The greatest common divisor (Euclid).
    private static long Divisor(long left, long right)
    {
        while (right != 0)
        {
            (left, right) = (right, left % right);
        }

        return Math.Abs(left);
    }
}
