using Tsdb.Rules.Files;

namespace Tsdb.Rules.Evaluation;

/// <summary>
/// What a rule keeps between evaluations and across reloads. A subclass per kind of rule computes the samples of <see cref="Output"/>. Only
/// <see cref="Status"/> may be used during an evaluation.
/// </summary>
internal abstract class RuleState(RuleOutput output)
{
    private volatile RuleStatus _status = RuleStatus.Unknown;

    public RuleOutput Output => output;

    public RuleStatus Status
    {
        get => _status;
        set => _status = value;
    }

    /// <summary>Evaluates the rule, and sets the values of the output without writing them.</summary>
    /// <returns>What a limit has left out of the result; null if nothing.</returns>
    public abstract Task<string?> EvaluateAsync(Rule rule, EvaluationRun run, CancellationToken cancellationToken);

    /// <summary>Ends the series of a rule that was removed, and releases it. May be repeated after a failure.</summary>
    public virtual async Task EndAsync(Rule rule, EvaluationRun run, CancellationToken cancellationToken)
    {
        Output.Begin();
        await Output.WriteAsync(run, cancellationToken).ConfigureAwait(false);
        Release();
    }

    /// <summary>Gives up the state without writing or sending anything.</summary>
    public virtual void Release() => Output.Release();
}
