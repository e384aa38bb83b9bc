using Tsdb.Rules.Files;

namespace Tsdb.Rules.Evaluation;

/// <summary>How long the inputs of a rule stay incomplete after an interruption, once samples arrive again.</summary>
/// <param name="RulesMs">The time until the rules whose output it reads, directly or not, have been evaluated in turn.</param>
/// <param name="RangeMs">The longest range that must fill again, for it or for one of them.</param>
/// <param name="SilenceMs">The time for which it sees a series after its last sample.</param>
internal readonly record struct InputRecovery(long RulesMs, long RangeMs, long SilenceMs)
{
    /// <summary>Follows the inputs of a rule through the groups of its tenant, whichever node evaluates them.</summary>
    public static InputRecovery Of(Rule rule, IEnumerable<RuleGroup> groups, TimeSpan lookback)
    {
        List<(Rule Rule, long IntervalMs, byte[] Metric)> unread =
        [
            .. from one in groups from other in one.Rules where other != rule
               select (other, one.IntervalMs, System.Text.Encoding.UTF8.GetBytes(other.IsAlerting ? AlertSeries.Alerts : other.Name)),
        ];
        var recovery = new InputRecovery(0, rule.Inputs.FilledRangeMs, Math.Max(rule.Inputs.RangeMs, (long)lookback.TotalMilliseconds));
        for (Rule[] readers = [rule]; unread.FindAll(one => Reads(readers, one.Metric)) is [_, ..] read; readers = [.. read.Select(one => one.Rule)])
        {
            // Two intervals, because an evaluation may have just begun without its inputs. Older output than the lookback is not seen anyway.
            long stepMs = Math.Min(2 * read.Max(one => one.IntervalMs), (long)lookback.TotalMilliseconds);
            recovery = new InputRecovery(
                recovery.RulesMs + stepMs, Math.Max(recovery.RangeMs, read.Max(one => one.Rule.Inputs.FilledRangeMs)),
                Math.Max(recovery.SilenceMs, read.Max(one => one.Rule.IsAlerting ? 0 : one.Rule.Inputs.RangeMs)));
            unread = [.. unread.Except(read)];
        }

        return recovery;
    }

    /// <summary>Returns the time for an interruption of a length. A range waits no longer than that, so that a short restart delays little.</summary>
    public long After(long outageMs) => RulesMs + Math.Min(RangeMs, outageMs);

    /// <summary>Returns the time for which a lack of samples may be due to an interruption.</summary>
    public long ForSamplesAfter(long outageMs) => RulesMs + Math.Min(SilenceMs, outageMs);

    private static bool Reads(Rule[] readers, byte[] metric) => readers.Any(reader => reader.Inputs.Metrics.Any(matcher => matcher.Matches(metric)));
}
