using System.Text.RegularExpressions;
using Tsdb.Model.Labels;
using Tsdb.Query.Errors;
using Tsdb.Rules.Files;

namespace Tsdb.Tool.Backfilling;

/// <summary>Evaluates the expression of a rule at past times, in queries of as many steps as the server's limits allow. Single use.</summary>
internal sealed partial class RuleSteps(RuleGroup group, Rule rule, StepQueries queries)
{
    private const int FirstSteps = 16;
    private const int MaxSteps = 4096;
    private const int SamplesPerQuery = 250_000; // bounds the memory of a response
    private const int MaxFailuresInARow = 100;

    /// <summary>The evaluations that failed or were given up.</summary>
    public long Failures { get; private set; }

    /// <summary>The time and the reason of the first failure.</summary>
    public (long TimeMs, string Reason)? FirstFailure { get; private set; }

    /// <summary>Evaluates at each interval from the first time up to the last, and passes on the results of consecutive steps with their first time.</summary>
    public async Task RunAsync(long firstMs, long lastMs, Func<long, List<(LabelSet Labels, double? Value)>[], Task> take, CancellationToken cancellationToken)
    {
        int maxSteps = DependsOnRange().IsMatch(rule.Query) ? 1 : MaxSteps;
        (long timeMs, int steps, int failuresInARow) = (firstMs, FirstSteps, 0);
        while (timeMs <= lastMs && failuresInARow < MaxFailuresInARow)
        {
            steps = (int)Math.Min(Math.Min(steps, maxSteps), StepsLeft());
            List<(LabelSet Labels, double? Value)>[] results;
            try
            {
                results = await queries.RunAsync(rule.Expression, timeMs, group.IntervalMs, steps, cancellationToken);
            }
            catch (QueryExecutionException) when (steps > 1)
            {
                steps /= 2; // either a limit was exceeded, or the failing step must be found
                continue;
            }
            catch (QueryExecutionException error)
            {
                Fail(timeMs, error.Message);
                (timeMs, failuresInARow) = (timeMs + group.IntervalMs, failuresInARow + 1);
                continue;
            }

            await take(timeMs, results);
            timeMs += steps * group.IntervalMs;
            (steps, failuresInARow) = (Math.Clamp(SamplesPerQuery / Math.Max(1, results.Max(result => result.Count)), 1, 2 * steps), 0);
        }

        Failures += StepsLeft();

        long StepsLeft() => timeMs > lastMs ? 0 : ((lastMs - timeMs) / group.IntervalMs) + 1;
    }

    /// <summary>Counts a failed evaluation.</summary>
    public void Fail(long timeMs, string reason) => (Failures, FirstFailure) = (Failures + 1, FirstFailure ?? (timeMs, reason));

    // These mean something else in a range query than in the instant query of a rule.
    [GeneratedRegex(@"\b(start|end|step|range)\(\)")]
    private static partial Regex DependsOnRange();
}
