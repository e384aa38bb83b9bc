using Tsdb.InfluxQL.Analysis;
using Tsdb.InfluxQL.Syntax.Tree;
using Tsdb.InfluxQL.Time;
using Tsdb.InfluxQL.Values;
using Tsdb.Model.Time;

namespace Tsdb.InfluxQL.Statements;

/// <summary>The schedule of a continuous query.</summary>
internal sealed class ContinuousQuery
{
    private const int MaxRunsPerStep = 100;

    private readonly Windowing _windows;
    private readonly Windowing _runs;
    private readonly long _reachNs; // how far before its time a run starts to recompute

    /// <exception cref="StatementException">The query cannot run continuously.</exception>
    public ContinuousQuery(CreateContinuousQueryStatement statement)
    {
        Statement = statement;
        _windows = SelectPlanner.WindowsOf(statement.Query, statement.Query.Zone, nowNs: 0)
            ?? throw new StatementException("a continuous query needs an aggregate and GROUP BY time");
        _runs = statement.EveryNs is > 0 and long everyNs ? _windows with { Length = new DurationLiteral(everyNs) } : _windows;
        long lengthNs = _windows.Length.Nanoseconds;
        if (statement.ForNs is > 0 and long forNs && forNs < Math.Max(lengthNs, _runs.Length.Nanoseconds))
        {
            throw new StatementException("RESAMPLE FOR must be at least the interval of GROUP BY time and of RESAMPLE EVERY");
        }

        _reachNs = Math.Max(0, Math.Max(statement.ForNs ?? 0, _runs.Length.Nanoseconds) - lengthNs);
    }

    public CreateContinuousQueryStatement Statement { get; }

    public long NextRunNs(long completedNs) => _runs.Of(completedNs).EndNs;

    /// <summary>Returns the windows of the runs that are due, and the time of the last one; null if none is. A long backlog takes several steps.</summary>
    public (TimeRange Range, long RunNs)? NextStep(long completedNs, long nowNs)
    {
        long firstNs = NextRunNs(completedNs);
        if (firstNs > nowNs)
        {
            return null;
        }

        // Runs that are more frequent than windows overlap, so a step is measured in the longer of the two.
        Windowing longer = _runs.Length.Nanoseconds > _windows.Length.Nanoseconds && _windows.Length.Months == 0 ? _runs : _windows;
        long limitNs = Enumerable.Range(0, MaxRunsPerStep).Aggregate(firstNs, (timeNs, _) => timeNs > nowNs ? timeNs : longer.Of(timeNs).EndNs);
        long lastNs = _runs.Of(Math.Min(nowNs, limitNs)).StartNs;
        long endNs = longer == _runs ? _windows.Of(lastNs).StartNs : _windows.Of(lastNs - 1).EndNs;
        return (new TimeRange(_windows.Of(Timestamps.AddSaturating(firstNs - 1, -_reachNs)).StartNs, endNs - 1), lastNs);
    }
}
