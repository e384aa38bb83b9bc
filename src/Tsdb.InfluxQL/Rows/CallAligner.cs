using Tsdb.InfluxQL.Analysis;
using Tsdb.InfluxQL.Windows;
using Tsdb.Tables.Batches;

namespace Tsdb.InfluxQL.Rows;

/// <summary>Joins the results of a group's calls by time. A call with several results at one time contributes one to each of several rows.</summary>
internal sealed class CallAligner(SelectPlan plan, BatchMemory memory)
{
    private readonly BatchBuffer _rows = new(plan.Variables.Count + plan.Calls.Count, memory);

    /// <summary>Supplies the variables beside a selector.</summary>
    public SelectedRows? Selected { private get; init; }

    /// <summary>Moves results into rows, up to the statement's limit. The rows are valid until the next call.</summary>
    /// <param name="results">The results of each call, in output order.</param>
    /// <param name="openNs">The time at which to stop, because it may get more results.</param>
    public Batch Take(List<Point>[] results, long? openNs = null)
    {
        _rows.Clear();
        (int[] next, int firstCall, int neededRows) = (new int[results.Length], plan.Variables.Count, plan.NeededRows);
        while (_rows.Count < neededRows && NextTime(results, next) is { } timeNs && timeNs != openNs)
        {
            _rows.AddRow(timeNs);
            Selected?.AddTo(_rows, results[0][next[0]]);
            for (int i = 0; i < results.Length; i++)
            {
                _rows[firstCall + i].Add(next[i] < results[i].Count && results[i][next[i]].TimeNs == timeNs ? results[i][next[i]++].Value : default);
            }
        }

        for (int i = 0; i < results.Length; i++)
        {
            results[i].RemoveRange(0, next[i]);
        }

        return _rows.Rows;
    }

    private long? NextTime(List<Point>[] results, int[] next)
    {
        long? timeNs = null;
        for (int i = 0; i < results.Length; i++)
        {
            if (next[i] < results[i].Count && results[i][next[i]].TimeNs is var candidate && (timeNs is null || candidate < timeNs != plan.IsDescending))
            {
                timeNs = candidate;
            }
        }

        return timeNs;
    }
}
