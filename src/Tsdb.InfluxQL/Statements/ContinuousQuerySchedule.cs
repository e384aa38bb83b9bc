using Tsdb.Model.Schema;
using Tsdb.Model.Time;
using Tsdb.Tables.Schema;

namespace Tsdb.InfluxQL.Statements;

/// <summary>The outcome of the due runs of one continuous query.</summary>
internal sealed record ContinuousQueryRun(string Database, string Name, long Written, string? Error, string? Warning);

/// <summary>Decides which of a tenant's continuous queries takes the next step, and how long a step. Not thread-safe.</summary>
/// <remarks>
/// Queries that share a measurement run in the order of their scheduled times, and inputs first at the same time. That order does not depend on the clock, so
/// catching up repeats what would have happened live. Unrelated queries take turns.
/// </remarks>
/// <param name="time">The clock.</param>
/// <param name="slice">The time after which <see cref="Run"/> starts no further step.</param>
/// <param name="retryDelay">The pause of a query that has failed.</param>
internal sealed class ContinuousQuerySchedule(TimeProvider time, TimeSpan slice, TimeSpan retryDelay)
{
    private const int MaxStepRuns = 1024;
    private const long SlowStepNs = Timestamps.NsPerSecond;

    private List<ContinuousQueryJob> _jobs = [];

    /// <summary>Executes a query's runs up to a time.</summary>
    public delegate (long Written, string? Error) Stepper(ContinuousQueryJob job, long lastNs);

    private long NowNs => Timestamps.FromDateTimeOffset(time.GetUtcNow());

    /// <summary>The time at which the next query is due; null if there is none.</summary>
    public long? NextNs(ISchemaCatalog catalog)
    {
        Load(catalog);
        return _jobs.Min(job => (long?)(job.RetryNs ?? job.NextRunNs));
    }

    /// <summary>Takes the steps that are due now, until the slice ends.</summary>
    public IReadOnlyList<ContinuousQueryRun> Run(ISchemaCatalog catalog, PolicyReader policies, Stepper step)
    {
        Load(catalog);
        long dueNs = NowNs;
        foreach (ContinuousQueryJob failed in _jobs.Where(job => job.RetryNs <= dueNs))
        {
            failed.RetryNs = null;
        }

        ContinuousQueryGraph.Link(_jobs, policies);
        long started = time.GetTimestamp();
        var runs = new Dictionary<ContinuousQueryJob, ContinuousQueryRun>();
        SortedSet<(long TurnNs, int Index)> due = [.. from one in _jobs.Index() where IsDue(one.Item) select (one.Item.TurnNs, one.Index)];
        while (due.Select(turn => (int?)turn.Index).FirstOrDefault(one => CanAdvance(_jobs[one!.Value])) is { } index)
        {
            ContinuousQueryJob next = _jobs[index];
            due.Remove((next.TurnNs, index));
            if (catalog.Read(next.Database).ContinuousQueries.GetValueOrDefault(next.Entry.Name) != next.Entry)
            {
                next.RetryNs = dueNs; // it was dropped or replaced, which the next call sees
                next.UpdateSets();
                continue;
            }

            (long written, string? error) = Advance(next, dueNs, step);
            next.UpdateSets();
            if (IsDue(next))
            {
                due.Add((next.TurnNs, index));
            }

            ContinuousQueryRun? earlier = runs.GetValueOrDefault(next);
            runs[next] = new(next.Query.Statement.Database, next.Entry.Name, written + (earlier?.Written ?? 0), error, next.Warning ?? earlier?.Warning);
            if (time.GetElapsedTime(started) >= slice)
            {
                break;
            }
        }

        return [.. runs.Values];

        bool IsDue(ContinuousQueryJob job) => job.RetryNs is null && job.NextRunNs <= dueNs;
    }

    private static bool CanAdvance(ContinuousQueryJob job) => job.NextRunNs <= LimitNs(job) || FailedInputOf(job) is not null;

    // A query always waits for its inputs. It does not wait for another neighbor that has failed, or that a failure has left behind.
    private static long LimitNs(ContinuousQueryJob job) => job.Inputs
        .SelectMany(inputs => (ContinuousQueryJob?[])[inputs.FirstReady(long.MinValue, job), inputs.FirstFailed, inputs.Contains(job) ? job : null])
        .Concat(job.Neighbors.Select(others => others.FirstReady(job.Entry.CompletedNs, job))).OfType<ContinuousQueryJob>()
        .Min(other => (long?)(other == job ? job.NextRunNs : job.LimitNsBefore(other))) ?? long.MaxValue;

    private static ContinuousQueryJob? FailedInputOf(ContinuousQueryJob job) =>
        job.Inputs.Select(inputs => inputs.FirstFailed).FirstOrDefault(input => input is not null && job.NextRunNs > job.LimitNsBefore(input));

    private (long Written, string? Error) Advance(ContinuousQueryJob job, long dueNs, Stepper step)
    {
        if (FailedInputOf(job) is { } input)
        {
            job.RetryNs = input.RetryNs;
            return (0, $"it waits for the results of {input.Entry.Name} on {input.Query.Statement.Database}");
        }

        (long startNs, long firstNs, int stepRuns) = (NowNs, job.NextRunNs, job.StepRuns);
        long lastNs = job.Query.LastRunNs(firstNs, stepRuns, Math.Min(dueNs, LimitNs(job)));

        // Set first, because the step may also throw. Merged runs may exceed a limit that fewer do not, so only a single run can fail.
        (job.StepRuns, job.TurnNs) = (Math.Max(1, stepRuns / 4), startNs);
        (long written, string? error) = step(job, lastNs);
        long endNs = NowNs;
        job.TurnNs = endNs + (endNs - startNs);
        if (error is null && endNs - startNs < SlowStepNs && job.NextRunNs <= dueNs)
        {
            job.StepRuns = job.Entry.CompletedNs == lastNs ? Math.Min(MaxStepRuns, stepRuns + 1 + (stepRuns / 2)) : 1;
        }

        job.RetryNs = error is not null && lastNs == firstNs ? endNs + (long)retryDelay.TotalNanoseconds : null;
        return (written, job.RetryNs is null ? null : error);
    }

    private void Load(ISchemaCatalog catalog)
    {
        Dictionary<(string, ContinuousQueryEntry), ContinuousQueryJob> known = _jobs.ToDictionary(job => (job.Database, job.Entry));
        _jobs = [.. ContinuousQueries.All(catalog).Select(query => known.GetValueOrDefault(query) ?? new ContinuousQueryJob(query.Database, query.Entry))];
    }
}
