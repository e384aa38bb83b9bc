using Tsdb.Model.Time;

namespace Tsdb.Query.Evaluation;

/// <summary>The evenly spaced times an expression is evaluated at. An instant query has one.</summary>
/// <param name="Start">The first step.</param>
/// <param name="Step">The distance between steps; not used with a single step.</param>
/// <param name="Count">The number of steps. At least 1, except for a subquery whose window contains no multiple of its step.</param>
internal readonly record struct StepGrid(QueryTime Start, QueryTime Step, int Count)
{
    /// <summary>The grid of one step.</summary>
    public static StepGrid Single(QueryTime time) => new(time, default, 1);

    /// <summary>The last step, which may be earlier than the requested end.</summary>
    public QueryTime End => Time(Count - 1);

    /// <summary>The time of a step.</summary>
    public QueryTime Time(int step)
    {
        (long carryMs, long fractionNs) = Math.DivRem(Start.FractionNs + ((long)step * Step.FractionNs), Timestamps.NsPerMillisecond);
        return new QueryTime(Start.Ms + (step * Step.Ms) + carryMs, (int)fractionNs);
    }

    /// <summary>The time of a step, rounded down to milliseconds.</summary>
    public long TimeMs(int step) => Step.FractionNs == 0 ? Start.Ms + (step * Step.Ms) : Time(step).Ms;

    /// <summary>The time of a step, in nanoseconds, clamped to the 64-bit range.</summary>
    /// <remarks>Called for every point of a result, so millisecond grids skip the division.</remarks>
    public long TimeNs(int step) =>
        (Start.FractionNs | Step.FractionNs) == 0 ? Timestamps.FromMilliseconds(Start.Ms + (step * Step.Ms)) : Time(step).ClampedNs;
}
