using Tsdb.Model.Errors;
using Tsdb.Model.Labels;
using Tsdb.Rules.Files;

namespace Tsdb.Rules.Evaluation;

/// <summary>One version of a group with the state of its rules. Evaluates at the times it is given, one evaluation at a time, and uses no timers.</summary>
internal sealed class GroupEvaluator
{
    private readonly RuleEnvironment _environment;

    /// <summary>Creates an evaluator.</summary>
    /// <param name="group">The group.</param>
    /// <param name="environment">The environment, which all groups of a tenant share.</param>
    /// <param name="externalLabels">The external labels, for templates.</param>
    /// <param name="previous">The version before a reload. Rules with the same name and labels share its state.</param>
    public GroupEvaluator(RuleGroup group, RuleEnvironment environment, LabelSet externalLabels, GroupEvaluator? previous = null)
    {
        (Group, _environment, ExternalLabels) = (group, environment, externalLabels);
        List<(Rule Rule, RuleState State)> unclaimed = [.. previous?.Rules ?? []];

        // Of several rules with one identity, each first looks for the state of its own expression.
        RuleState?[] unchanged = [.. group.Rules.Select(rule => Claim(old => old.Identity == rule.Identity && old.Query == rule.Query))];
        Rules = [.. group.Rules.Select((rule, index) => (rule, unchanged[index] ?? Claim(old => old.Identity == rule.Identity) ?? NewState(rule)))];
        Removed = unclaimed;

        RuleState? Claim(Func<Rule, bool> matches)
        {
            int index = unclaimed.FindIndex(old => matches(old.Rule));
            if (index < 0)
            {
                return null;
            }

            RuleState state = unclaimed[index].State;
            unclaimed.RemoveAt(index);
            return state;
        }
    }

    public RuleGroup Group { get; }

    public LabelSet ExternalLabels { get; }

    /// <summary>The rules in order. Their <see cref="RuleState.Status"/> has their alerts and their error.</summary>
    public IReadOnlyList<(Rule Rule, RuleState State)> Rules { get; }

    /// <summary>The rules of the previous version that have no successor.</summary>
    public IReadOnlyList<(Rule Rule, RuleState State)> Removed { get; }

    /// <summary>The alerting rules that have not read the stored alerts for their expression. Thread-safe.</summary>
    public IEnumerable<(Rule Rule, AlertingState State)> Unrestored =>
        from one in Rules where one.State is AlertingState state && state.RestoredQuery != one.Rule.Query select (one.Rule, (AlertingState)one.State);

    /// <summary>Prepares an evaluation at a time, from which the group's query offset is then subtracted.</summary>
    public EvaluationRun At(long timeMs) => new(_environment, Group, ExternalLabels, timeMs);

    /// <summary>Like <see cref="At"/>, for reading the stored state. Its results may be partial, so it must not create or resolve alerts.</summary>
    public EvaluationRun RestoringAt(long timeMs) => new(_environment, Group, ExternalLabels, timeMs) { Reader = _environment.Host.ForRestoring(Group) };

    /// <summary>Evaluates the rules in order, sends their alerts and writes their samples. A rule that fails does not affect the others.</summary>
    public Task<GroupOutcome> EvaluateAsync(long timeMs, CancellationToken cancellationToken) => EvaluateAsync(At(timeMs), cancellationToken);

    /// <inheritdoc cref="EvaluateAsync(long, CancellationToken)"/>
    public async Task<GroupOutcome> EvaluateAsync(EvaluationRun run, CancellationToken cancellationToken)
    {
        (int failures, long samples, bool isComplete) = (0, 0, true);
        foreach ((Rule rule, RuleState state) in Rules)
        {
            (DateTimeOffset startedAt, long start) = (_environment.Time.GetUtcNow(), _environment.Time.GetTimestamp());
            (string? error, bool isTemporary) = await EvaluateAsync(rule, state, run, cancellationToken).ConfigureAwait(false);
            if (error is not null && error != state.Status.Error)
            {
                _environment.Logger.RuleFailed(Group.Key, rule.Name, error);
            }

            state.Status = new RuleStatus(startedAt, _environment.Time.GetElapsedTime(start), error, (state as AlertingState)?.ActiveAlerts() ?? [])
            {
                IsPartial = state is AlertingState { IsPartial: true },
            };
            failures += error is null ? 0 : 1;
            samples += error is null ? state.Output.Count : 0;
            isComplete &= rule.IsAlerting || !isTemporary;
        }

        return new GroupOutcome(failures, samples, isComplete);
    }

    /// <summary>Gives up the state without writing or sending anything.</summary>
    public void Release()
    {
        foreach ((_, RuleState state) in Rules)
        {
            state.Release();
        }
    }

    private static async Task<(string? Error, bool IsTemporary)> EvaluateAsync(
        Rule rule, RuleState state, EvaluationRun run, CancellationToken cancellationToken)
    {
        try
        {
            if (run.Admits is { } admits && !await admits(rule, run, cancellationToken).ConfigureAwait(false))
            {
                return (null, false);
            }

            string? shortfall = await state.EvaluateAsync(rule, run, cancellationToken).ConfigureAwait(false);
            await NotifyAsync().ConfigureAwait(false);
            string? rejection = await state.Output.WriteAsync(run, cancellationToken).ConfigureAwait(false);
            (state as AlertingState)?.OnWritten(run);
            return (rejection ?? shortfall, false);
        }
        catch (UnavailableException error)
        {
            await NotifyAsync().ConfigureAwait(false); // or else the Alertmanager would resolve the alerts during a long outage
            return (error.Message, true);
        }
        catch (TsdbException error) when (error.ErrorCode == TsdbErrorCode.CorruptData)
        {
            await NotifyAsync().ConfigureAwait(false); // likewise until the repair
            return (error.Message, false);
        }
        catch (Exception error) when (!cancellationToken.IsCancellationRequested)
        {
            if (rule.Database is not null || rule.Chart is not null)
            {
                await NotifyAsync().ConfigureAwait(false); // one odd row can fail SQL, and says nothing about the alerts that are firing
            }

            return (error.Message, false);
        }

        ValueTask NotifyAsync() => state is AlertingState alerting ? alerting.NotifyAsync(rule, run, cancellationToken) : ValueTask.CompletedTask;
    }

    private RuleState NewState(Rule rule)
    {
        var output = new RuleOutput(rule.Name, _environment.Outputs);
        return rule.IsAlerting ? new AlertingState(output, _environment.Memory.Share()) : new RecordingState(output);
    }
}
