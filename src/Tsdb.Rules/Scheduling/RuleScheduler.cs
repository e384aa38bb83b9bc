using Tsdb.Model.Labels;
using Tsdb.Rules.Evaluation;
using Tsdb.Rules.Files;
using Tsdb.Storage.Threads;

namespace Tsdb.Rules.Scheduling;

/// <summary>Runs the rule groups of one tenant concurrently, each while its host assigns it. Thread-safe.</summary>
internal sealed class RuleScheduler : IAsyncDisposable
{
    private static readonly TimeSpan PollInterval = TimeSpan.FromSeconds(1);

    private readonly RuleEnvironment _environment;
    private readonly CancellationTokenSource _stop = new();
    private readonly Lock _gate = new(); // taken before a runner's
    private readonly ITimer _poll;
    private readonly List<Task> _loops = []; // guarded by _gate; awaited by DisposeAsync
    private volatile GroupRunner[] _runners = []; // replaced under _gate
    private volatile AlertingRules _alerting = new([]); // replaced under _gate, before a runner gets a new rule
    private Task _catchUp = Task.CompletedTask; // guarded by _gate
    private bool _isDisposed; // guarded by _gate

    /// <summary>Starts without groups.</summary>
    public RuleScheduler(RuleEnvironment environment)
    {
        _environment = environment;
        using AsyncFlowControl flow = ExecutionContext.SuppressFlow();
        _poll = environment.Time.CreateTimer(
            BackgroundLoop.OnTick("rule_assignment", Poll, environment.Logger), null, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
    }

    public RuleEnvironment Environment => _environment;

    public AlertingRules Alerting => _alerting;

    /// <summary>Replaces all groups. An alert continues with whichever rule produces it.</summary>
    /// <param name="groups">The groups, with <see cref="RuleGroup.WithDefaults"/> applied. Of several with one key the first is used.</param>
    /// <param name="externalLabels">The external labels, for templates. Adding them to notifications is up to the sink.</param>
    public void Replace(IEnumerable<RuleGroup> groups, LabelSet externalLabels)
    {
        RuleGroup[] distinct = [.. groups.DistinctBy(group => group.Key)];
        lock (_gate)
        {
            ObjectDisposedException.ThrowIf(_isDisposed, this);
            _alerting = new AlertingRules(distinct);
            var old = _runners.ToDictionary(runner => runner.Evaluator.Group.Key);
            (List<GroupRunner> runners, List<GroupRunner> added) = ([], []);
            foreach (RuleGroup group in distinct)
            {
                if (!old.Remove(group.Key, out GroupRunner? runner))
                {
                    added.Add(runner = new GroupRunner(new GroupEvaluator(group, _environment, externalLabels), _environment, AllGroups));
                }
                else if (runner.Evaluator.Group != group || runner.Evaluator.ExternalLabels != externalLabels)
                {
                    runner.Update(group, externalLabels);
                }

                runners.Add(runner);
            }

            if (_runners.Length == 0 || runners.Count == 0)
            {
                _poll.Change(runners.Count == 0 ? Timeout.InfiniteTimeSpan : PollInterval, PollInterval);
            }

            _runners = [.. runners];
            foreach (GroupRunner removed in old.Values)
            {
                removed.Remove();
            }

            using AsyncFlowControl flow = ExecutionContext.SuppressFlow(); // the loops outlive the request that adds them
            _loops.RemoveAll(loop => loop.IsCompletedSuccessfully);
            _loops.AddRange(added.Select(runner => Task.Run(() => runner.RunAsync(_stop.Token))));
        }
    }

    /// <summary>Returns the state of the groups that are assigned to this process, in the order in which they were given.</summary>
    public IReadOnlyList<GroupStatus> Snapshot() => [.. SnapshotAll().Where(status => _environment.Host.IsAssigned(status.Group))];

    /// <summary>Returns the state of all groups at one moment. Those of other nodes have no alerts.</summary>
    public GroupStatus[] SnapshotAll()
    {
        lock (_gate)
        {
            return [.. _runners.Select(runner => runner.Snapshot())];
        }
    }

    /// <summary>Stops evaluating, without resolving alerts or ending series, so that the next start continues them.</summary>
    public async ValueTask DisposeAsync()
    {
        Task[] tasks;
        lock (_gate)
        {
            if (_isDisposed)
            {
                return;
            }

            (_isDisposed, tasks) = (true, [.. _loops, _catchUp]);
        }

        await _poll.DisposeAsync().ConfigureAwait(false);
        await _stop.CancelAsync().ConfigureAwait(false);

        // The loops log their failures, except those that cancellation causes.
        await Task.WhenAll(tasks).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        _stop.Dispose();
    }

    // Under the lock, because a rule that is moving is in no group halfway through a replacement.
    private GroupEvaluator[] AllGroups()
    {
        lock (_gate)
        {
            return [.. _runners.Select(runner => runner.Evaluator)];
        }
    }

    private void Poll()
    {
        long nowMs = _environment.NowMs;
        foreach (GroupRunner runner in _runners)
        {
            runner.Poll(nowMs);
        }

        lock (_gate)
        {
            if (!_isDisposed && _catchUp.IsCompleted && _environment.CatchUp > TimeSpan.Zero
                && Array.FindAll(_runners, runner => runner.IsActive && runner.TakeCatchUp(nowMs)) is [_, ..] due)
            {
                _catchUp = Task.Run(() => CatchUp.RunAsync(due, _environment, _stop.Token));
            }
        }
    }
}
