using System.Collections.Concurrent;
using Tsdb.Rules.Evaluation;
using Tsdb.Rules.Files;

namespace Tsdb.Rules.Scheduling;

/// <summary>The rules that were removed from a group, until their series are ended. Only <see cref="Add"/> may be called outside the group's loop.</summary>
internal sealed class RetiredRules
{
    private readonly ConcurrentQueue<(Rule Rule, RuleState State)> _added = [];
    private readonly List<(Rule Rule, RuleState State)> _rules = [];

    public bool IsEmpty => _rules.Count == 0 && _added.IsEmpty;

    public void Add((Rule Rule, RuleState State) removed) => _added.Enqueue(removed);

    /// <summary>Ends those that are due. One that fails is kept.</summary>
    public async Task EndAsync(Predicate<Rule> isDue, EvaluationRun run, CancellationToken cancellationToken)
    {
        Collect();
        foreach ((Rule Rule, RuleState State) retired in _rules.FindAll(retired => isDue(retired.Rule)))
        {
            await retired.State.EndAsync(retired.Rule, run, cancellationToken).ConfigureAwait(false);
            _rules.Remove(retired);
        }
    }

    /// <summary>Forgets the rules without writing or sending anything.</summary>
    public void Drop()
    {
        Collect();
        _rules.ForEach(retired => retired.State.Release());
        _rules.Clear();
    }

    private void Collect()
    {
        while (_added.TryDequeue(out (Rule Rule, RuleState State) removed))
        {
            removed.State.Output.Release(); // or else it would keep other rules from resolving alerts and ending series
            _rules.Add(removed);
        }
    }
}
