using Tsdb.InfluxQL.Analysis;
using Tsdb.InfluxQL.Syntax.Tree;
using Tsdb.Model.Time;
using Tsdb.Tables.Time;
using Tsdb.Tables.Values;

namespace Tsdb.InfluxQL.Statements;

/// <summary>The schedule of a continuous query.</summary>
internal sealed class ContinuousQuery
{
    private readonly Windowing _windows;
    private readonly Windowing _runs;
    private readonly long _reachNs; // how far before its time a run starts to recompute

    /// <exception cref="StatementException">The query cannot run continuously.</exception>
    public ContinuousQuery(CreateContinuousQueryStatement statement)
    {
        Statement = statement;
        _windows = SelectPlanner.WindowsOf(statement.Query, statement.Query.Zone, nowNs: 0)
            ?? throw new StatementException("a continuous query needs an aggregate and GROUP BY time");
        _runs = statement.EveryNs is > 0 and long everyNs ? _windows with { Length = new WindowLength(everyNs) } : _windows;
        long lengthNs = _windows.Length.Nanoseconds;
        if (statement.ForNs is > 0 and long forNs && forNs < Math.Max(lengthNs, _runs.Length.Nanoseconds))
        {
            throw new StatementException("RESAMPLE FOR must be at least the interval of GROUP BY time and of RESAMPLE EVERY");
        }

        _reachNs = Math.Max(0, Math.Max(statement.ForNs ?? 0, _runs.Length.Nanoseconds) - lengthNs);
    }

    public CreateContinuousQueryStatement Statement { get; }

    public long NextRunNs(long completedNs) => _runs.Of(completedNs).EndNs;

    /// <summary>Returns the time of the last of some consecutive runs.</summary>
    public long LastRunNs(long firstNs, int maxCount, long limitNs)
    {
        long lastNs = firstNs;
        for (int count = 1; count < maxCount && NextRunNs(lastNs) is var nextNs && nextNs <= limitNs; count++)
        {
            lastNs = nextNs;
        }

        return lastNs;
    }

    /// <summary>Returns the windows of consecutive runs. They include the one that was incomplete at the run before.</summary>
    public TimeRange RangeOf(long firstNs, long lastNs)
    {
        long fromNs = Math.Min(Timestamps.AddSaturating(firstNs - 1, -_reachNs), _runs.Of(firstNs - 1).StartNs);
        bool areRunsRarer = _runs.Length.Nanoseconds > _windows.Length.Nanoseconds && _windows.Length.Months == 0;
        return new TimeRange(_windows.Of(fromNs).StartNs, (areRunsRarer ? _windows.Of(lastNs).StartNs : _windows.Of(lastNs - 1).EndNs) - 1);
    }

    /// <summary>Returns the start of the window after the one that contains a time.</summary>
    public long NextWindowNs(long timeNs) => _windows.Of(timeNs).EndNs;

    /// <summary>Returns true if the rows of a window do not depend on the range around it, so that several runs can be one statement.</summary>
    public bool CanMergeRuns(SelectPlan plan) =>
        plan is { Subqueries: [], Fill.Kind: FillKind.None, Rows: (0, 0), Series: (0, 0) } && plan.Windows == _windows
        && plan.Calls.All(call => call.Plan is { Transformations: [], Reduction.Name: not "integral" })
        && plan.Measurements.All(measurement => measurement.Scope.Schema.FieldsOf(measurement.Name).Values.All(entry => entry.Types is [_]));
}
