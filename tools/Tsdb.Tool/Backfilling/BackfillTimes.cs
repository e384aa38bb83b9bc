using Tsdb.Model.Labels;
using Tsdb.Model.Matching;
using Tsdb.Query.Errors;
using Tsdb.Query.Syntax.Printing;
using Tsdb.Query.Syntax.Tree;
using Tsdb.Rules.Files;
using Tsdb.Rules.Scheduling;

namespace Tsdb.Tool.Backfilling;

/// <summary>Chooses the times of a backfill so that it replaces the samples that a group has, instead of adding others between them.</summary>
/// <remarks>A server derives the times of a group from the path of its file, and the tool may be given a copy at another path.</remarks>
/// <param name="queries">Reads from the server.</param>
/// <param name="serverKeys">The keys of the groups that the server has evaluated.</param>
internal sealed class BackfillTimes(StepQueries queries, string[] serverKeys)
{
    /// <summary>Asks the server for its groups.</summary>
    public static async Task<BackfillTimes> ReadAsync(StepQueries queries, long nowMs, CancellationToken cancellationToken)
    {
        List<(LabelSet Labels, double? Value)> groups = await TryQueryAsync(queries, $"last_over_time({EvaluationLog.Metric}[1d])", nowMs, cancellationToken);
        return new BackfillTimes(queries, [.. groups.Select(group => group.Labels[EvaluationLog.GroupLabel])]);
    }

    /// <summary>Returns the first sample time of a group in a range.</summary>
    public async Task<long> FirstAsync(RuleGroup group, long startMs, long endMs, CancellationToken cancellationToken)
    {
        if (!serverKeys.Contains(group.Key))
        {
            if (await FindStoredAsync(group, startMs, endMs, cancellationToken) is { } storedMs)
            {
                return startMs + ((((storedMs - startMs) % group.IntervalMs) + group.IntervalMs) % group.IntervalMs);
            }

            group = group with { File = FindServerFile(group) ?? group.File };
        }

        return new EvaluationGrid(group).After(startMs + group.QueryOffsetMs - 1) - group.QueryOffsetMs;
    }

    // A query that the server refuses, for a limit or a disabled function, only leaves the choice to the next source.
    private static async Task<List<(LabelSet Labels, double? Value)>> TryQueryAsync(
        StepQueries queries, string query, long atMs, CancellationToken cancellationToken)
    {
        try
        {
            return (await queries.RunAsync(query, atMs, stepMs: 1, count: 1, cancellationToken))[0];
        }
        catch (QueryExecutionException)
        {
            return [];
        }
    }

    private string? FindServerFile(RuleGroup group) => serverKeys
        .Where(key => key.EndsWith($";{group.Name}", StringComparison.Ordinal))
        .Select(key => key[..^(group.Name.Length + 1)])
        .OrderByDescending(file => Path.GetFileName(file) == Path.GetFileName(group.File))
        .FirstOrDefault();

    private async Task<long?> FindStoredAsync(RuleGroup group, long startMs, long endMs, CancellationToken cancellationToken)
    {
        foreach (Rule rule in group.Rules.Where(rule => !rule.IsAlerting))
        {
            IEnumerable<LabelMatcher> matchers = rule.RecordedSeries(LabelSet.Empty, new LabelSetBuilder())
                .Select(label => new LabelMatcher(Model.Matching.MatchType.Equal, label.Name, label.Value));
            string selector = ExpressionPrinter.Print(new VectorSelector(default, null, [.. matchers]));
            string query = $"max(ts_of_last_over_time({selector}[{endMs - startMs + group.IntervalMs}ms]))";
            if (await TryQueryAsync(queries, query, endMs, cancellationToken) is [(_, { } seconds)])
            {
                return (long)Math.Round(1000 * seconds);
            }
        }

        return null;
    }
}
