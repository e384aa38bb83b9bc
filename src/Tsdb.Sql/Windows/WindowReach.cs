using Tsdb.Sql.Expressions;
using Tsdb.Sql.Plans;
using Tsdb.Sql.Types;

namespace Tsdb.Sql.Windows;

/// <summary>How far from a row, in one direction, the calls of a window look.</summary>
/// <param name="Rows">In rows of its partition.</param>
/// <param name="Ns">In time.</param>
/// <param name="Values">The calls with <c>IGNORE NULLS</c>, which look past any number of nulls: their argument, and how many values they need.</param>
internal sealed record Reach(long Rows, long Ns, IReadOnlyList<(Expr Argument, long Count)> Values)
{
    public static Reach None { get; } = new(0, 0, []);

    public Reach Union(Reach other) => new(Math.Max(Rows, other.Rows), Math.Max(Ns, other.Ns), [.. Values, .. other.Values]);
}

/// <summary>The rows on which the results of a row depend, for a window whose first key is a time.</summary>
internal sealed record WindowReach(Reach Before, Reach After)
{
    /// <summary>True if results are known in the order of time. A row that waits for the next of its partition is overtaken by those of others.</summary>
    public bool KeepsOrder => After is { Rows: 0, Values.Count: 0 };

    /// <summary>Returns null if a call may depend on its whole partition.</summary>
    public static WindowReach? Of(WindowPlan window)
    {
        if (window.OrderBy is not [{ Value.Type.Kind: SqlKind.Timestamp }, ..])
        {
            return null;
        }

        WindowReach?[] calls = [.. window.Calls.Select(Of)];
        return calls.Contains(null)
            ? null
            : calls.Aggregate(new WindowReach(Reach.None, Reach.None), (all, one) => new(all.Before.Union(one!.Before), all.After.Union(one.After)));
    }

    private static WindowReach? Of(WindowCall window)
    {
        AggregateCall call = window.Call;
        if (call.Name is "lag" or "lead")
        {
            long position = WindowEvaluator.PositionOf(call);
            Reach reach = call.IgnoresNulls ? new(0, 0, [(call.Arguments[0], Math.Abs(position))]) : new(Math.Abs(position), 0, []);
            return position < 0 ? new WindowReach(reach, Reach.None) : new WindowReach(Reach.None, reach);
        }

        return Ranking.Of(call) is null && IsBounded(window.Frame.Start) && IsBounded(window.Frame.End)
            ? new WindowReach(ReachOf(window.Frame, window.Frame.Start, BoundKind.Preceding), ReachOf(window.Frame, window.Frame.End, BoundKind.Following))
            : null;
    }

    // A distance in months, or in the days of a zone, has no fixed length.
    private static bool IsBounded(FrameBound bound) => bound is { Kind: not (BoundKind.UnboundedPreceding or BoundKind.UnboundedFollowing), Interval: null };

    private static Reach ReachOf(Frame frame, FrameBound bound, BoundKind outward)
    {
        if (bound.Kind != outward)
        {
            return Reach.None;
        }

        return frame.IsRange ? Reach.None with { Ns = bound.Offset.AsInt64() } : Reach.None with { Rows = Math.Min(bound.Offset.AsInt64(), int.MaxValue) };
    }
}
