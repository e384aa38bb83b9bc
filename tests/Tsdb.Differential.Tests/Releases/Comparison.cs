using Tsdb.Differential.Tests.Releases.Generating;
using Tsdb.Differential.Tests.Releases.Host;

namespace Tsdb.Differential.Tests.Releases;

/// <summary>A program that ran on a release, and then in a scenario with a later one.</summary>
internal sealed record Upgrade(string Release, string Scenario, int Program);

/// <summary>The two outcomes of a step.</summary>
internal sealed record Difference(Upgrade Upgrade, int Index, Step Step, Outcome Before, Outcome After)
{
    public override string ToString() =>
        $"Program {Upgrade.Program}, step {Index}: {Step.Code}\n  {Upgrade.Release}: {Before}\n  {Upgrade.Scenario}: {After}";
}

/// <summary>The rule of compatibility: a step that succeeded has the same result, and the same error has the same type of exception.</summary>
internal sealed class Comparison(IReadOnlyList<Correction> corrections)
{
    private readonly List<Difference> _unlisted = [];
    private readonly Dictionary<Correction, HashSet<int>> _corrected = corrections.ToDictionary(correction => correction, _ => new HashSet<int>());

    public IReadOnlyList<Difference> Unlisted => _unlisted;

    /// <summary>The corrections that no difference needed.</summary>
    public IEnumerable<Correction> Stale => corrections.Where(correction => _corrected[correction].Count == 0);

    public int Steps { get; private set; }

    /// <summary>The steps that succeeded on the earlier release, and were compared.</summary>
    public int Successes { get; private set; }

    public string Summary => string.Join('\n', [
        $"Compared {Successes} successes in {Steps} steps.",
        .. corrections.Select(each => $"{_corrected[each].Count} programs, up to {each.LastRelease}: {each.WrongResult}")]);

    public void Add(Upgrade upgrade, IReadOnlyList<Step> steps, Outcome?[] before, Outcome?[] after)
    {
        Steps += after.Count(outcome => outcome is not null);
        foreach ((int index, Step step) in steps.Index())
        {
            if (after[index] is not { } later)
            {
                continue;
            }

            Outcome earlier = before[index]!;
            Successes += earlier.Exception is null ? 1 : 0;
            Judge(new Difference(upgrade, index, step, earlier, later));

            // The databases differ once a change has failed on one side only, or for different reasons, as at another record of a batch.
            bool hasFailed = earlier.Exception is not null || later.Exception is not null;
            if (step.Changes && hasFailed && earlier.Text != later.Text)
            {
                return;
            }
        }
    }

    private static bool AreCompatible(Outcome before, Outcome after)
    {
        if (after.Deadlocks)
        {
            return false;
        }

        if (before.Exception is not null)
        {
            return after.Text != before.Text || after.Exception == before.Exception; // another message may have another cause
        }

        return after.Exception is null && after.Text == before.Text && after.HasWarning == before.HasWarning;
    }

    private static bool IsExplained(Difference difference, IEnumerable<Correction> applied)
    {
        Difference corrected = applied.Aggregate(difference, (each, correction) => each with { Before = correction.Correct(each) });
        return AreCompatible(corrected.Before, corrected.After);
    }

    private void Judge(Difference difference)
    {
        if (AreCompatible(difference.Before, difference.After))
        {
            return;
        }

        Correction[] applicable = [.. corrections.Where(each => Version.Parse(difference.Upgrade.Release) <= Version.Parse(each.LastRelease))];
        if (!IsExplained(difference, applicable))
        {
            _unlisted.Add(difference);
            return;
        }

        foreach (Correction needed in applicable.Where(each => !IsExplained(difference, applicable.Except([each]))))
        {
            _corrected[needed].Add(difference.Upgrade.Program);
        }
    }
}
