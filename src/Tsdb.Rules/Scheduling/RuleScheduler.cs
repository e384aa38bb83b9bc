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
    private readonly HashSet<string> _keys = []; // guarded by _gate; of _groups
    private readonly Dictionary<string, int> _rulesByName = []; // guarded by _gate; how many there are in _groups
    private RuleGroup[] _groups = []; // guarded by _gate; those of _runners
    private LabelSet _externalLabels = LabelSet.Empty; // guarded by _gate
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

    /// <summary>The number of groups.</summary>
    public int Count => _runners.Length;

    /// <summary>Replaces all groups. An alert continues with whichever rule produces it.</summary>
    /// <param name="groups">The groups, with <see cref="RuleGroup.WithDefaults"/> applied. Of several with one key the first is used.</param>
    /// <param name="externalLabels">The external labels, for templates. Adding them to notifications is up to the sink.</param>
    public void Replace(IEnumerable<RuleGroup> groups, LabelSet externalLabels)
    {
        RuleGroup[] distinct = [.. groups.DistinctBy(group => group.Key)];
        lock (_gate)
        {
            ObjectDisposedException.ThrowIf(_isDisposed, this);
            _externalLabels = externalLabels;
            Splice(.., distinct);
        }
    }

    /// <summary>Like <see cref="Replace"/>, for a range of the groups. Returns false, and changes nothing, if two would then have one key.</summary>
    public bool TryReplace(Range range, RuleGroup[] groups)
    {
        lock (_gate)
        {
            ObjectDisposedException.ThrowIf(_isDisposed, this);
            IEnumerable<string> newKeys = groups.Select(group => group.Key).Except(_groups[range].Select(group => group.Key));
            if (newKeys.Any(_keys.Contains) || groups.DistinctBy(group => group.Key).Count() < groups.Length)
            {
                return false;
            }

            Splice(range, groups);
            return true;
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

    private void Splice(Range range, RuleGroup[] groups)
    {
        Array.ForEach(_groups[range], Unregister);
        Array.ForEach(groups, Register);
        _groups = [.. _groups.AsSpan(..range.Start), .. groups, .. _groups.AsSpan(range.End..)];
        _alerting = new AlertingRules(_groups);
        var old = _runners[range].ToDictionary(runner => runner.Evaluator.Group.Key);
        (List<GroupRunner> runners, List<GroupRunner> added) = ([], []);
        foreach (RuleGroup group in groups)
        {
            if (!old.Remove(group.Key, out GroupRunner? runner))
            {
                added.Add(runner = new GroupRunner(new GroupEvaluator(group, _environment, _externalLabels), _environment, AllGroups, HasRule));
            }
            else if (runner.Evaluator.Group != group || runner.Evaluator.ExternalLabels != _externalLabels)
            {
                runner.Update(group, _externalLabels);
            }

            runners.Add(runner);
        }

        if (_runners.Length == 0 || _groups.Length == 0)
        {
            _poll.Change(_groups.Length == 0 ? Timeout.InfiniteTimeSpan : PollInterval, PollInterval);
        }

        _runners = [.. _runners.AsSpan(..range.Start), .. runners, .. _runners.AsSpan(range.End..)];
        foreach (GroupRunner removed in old.Values)
        {
            removed.Remove();
        }

        using AsyncFlowControl flow = ExecutionContext.SuppressFlow(); // the loops outlive the request that adds them
        _loops.RemoveAll(loop => loop.IsCompletedSuccessfully);
        _loops.AddRange(added.Select(runner => Task.Run(() => runner.RunAsync(_stop.Token))));
    }

    private void Register(RuleGroup group)
    {
        _keys.Add(group.Key);
        foreach (Rule rule in group.Rules)
        {
            _rulesByName[rule.Name] = _rulesByName.GetValueOrDefault(rule.Name) + 1;
        }
    }

    private void Unregister(RuleGroup group)
    {
        _keys.Remove(group.Key);
        foreach (Rule rule in group.Rules)
        {
            if (--_rulesByName[rule.Name] == 0)
            {
                _rulesByName.Remove(rule.Name);
            }
        }
    }

    private bool HasRule(string name)
    {
        lock (_gate)
        {
            return _rulesByName.ContainsKey(name);
        }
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
