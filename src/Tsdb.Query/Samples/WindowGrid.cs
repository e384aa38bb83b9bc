using Tsdb.Model.Time;
using Tsdb.Query.Evaluation;
using Tsdb.Query.Syntax.Tree;

namespace Tsdb.Query.Samples;

/// <summary>The time window of each step of a grid, after applying <c>@</c> and <c>offset</c>.</summary>
/// <param name="Grid">The steps.</param>
/// <param name="Fixed">The time <c>@</c> names, the same for every step; null without <c>@</c>.</param>
/// <param name="OffsetMs">How far back <c>offset</c> shifts, in milliseconds; negative looks ahead.</param>
/// <param name="LengthNs">The window's length in nanoseconds: (end - length, end].</param>
internal readonly record struct WindowGrid(StepGrid Grid, QueryTime? Fixed, long OffsetMs, long LengthNs)
{
    /// <summary>Whether samples beyond a window's edges help to fill it.</summary>
    public RangeEdges Edges { get; init; }

    /// <summary>How far beyond an edge, in nanoseconds, such a sample is looked for.</summary>
    public long ReachNs { get; init; }

    /// <summary>How many steps there are.</summary>
    public int Count => Grid.Count;

    /// <summary>The last instant of a step's window, which belongs to it.</summary>
    public long EndNs(int step)
    {
        QueryTime time = Fixed ?? Grid.Time(step);
        return (time with { Ms = Timestamps.AddSaturating(time.Ms, -OffsetMs) }).ClampedNs;
    }

    /// <summary>The instant before a step's window, which does not belong to it.</summary>
    public long StartNs(int step) => Timestamps.AddSaturating(EndNs(step), -LengthNs);

    /// <summary>How far apart, in nanoseconds, the windows end; 0 when all end at once.</summary>
    public long StepNs => Fixed is null && Count > 1 ? Grid.Step.ClampedNs : 0;

    /// <summary>The longest time in nanoseconds of which every edge of a window is a multiple, counted from the Unix epoch; at least 1.</summary>
    public long EdgeNs
    {
        get
        {
            long edgeNs = Divisor(EndNs(0), LengthNs);
            return Math.Max(1, StepNs > 0 ? Divisor(edgeNs, StepNs) : edgeNs);
        }
    }

    /// <summary>The samples that some window holds, or looks at beyond its edges.</summary>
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
