using System.Text.RegularExpressions;
using Tsdb.Differential.Tests.Releases.Generating;
using Tsdb.Testing.Samples;

namespace Tsdb.Differential.Tests.Releases;

/// <summary>Programs of earlier releases keep working: with a later library, a later server, a later client, and the directory that they wrote.</summary>
public sealed class RandomProgramTests
{
    private const int FullCount = 1500; // two in three use only the API of 0.4.0

    [Test]
    public async Task RandomPrograms_OfEachRelease_HaveTheSameResultsToday()
    {
        int count = TestSize.Of(quick: 60, FullCount, "TSDB_PROGRAMS");

        Comparison comparison = await new ProgramRunner(Release.Built(), Release.Today).CompareAsync(Programs(TestSize.Seed, count));

        TestContext.Out.WriteLine(comparison.Summary);
        Assert.That(comparison.Unlisted.Count, Is.Zero, () => Describe(comparison.Unlisted));
        Assert.That(comparison.Successes, Is.GreaterThan(comparison.Steps / 2), "Most steps must be valid.");
        Assert.That(count < FullCount ? [] : comparison.Stale.Select(each => each.WrongResult), Is.Empty, "No program needs these corrections.");
    }

    /// <summary>The generator knows none of these programs, but must be able to find them.</summary>
    [Test]
    public async Task RandomPrograms_From040To050_FindTheKnownBreaks()
    {
        Release[] releases = Release.Built();

        Comparison comparison = await new ProgramRunner(releases[..1], releases[1]).CompareAsync(Programs(first: 1, count: 375));

        (string Scenario, string Outcome)[] breaks =
        [
            ("later-library", "TsdbRecordException: .* Warning: .* polic"),
            ("client-0.4.0-with-later-server", "TsdbRecordException: .* Warning: .* polic"),
            ("later-library", @"ArgumentException: .*Special.\.Remarks"),
            ("later-library", @"TsdbRecordException: .*\.(Age|Rank) cannot be set to its stored value"),
            ("later-library", "TsdbRecordException: .* has no column .* name a column with AS.$"),
            ("later-library", "^False$"), // the rejection of a line is not reported
            ("later-client", "deadlocks on a UI thread"),
        ];
        using IDisposable scope = Assert.EnterMultipleScope();
        foreach ((string scenario, string outcome) in breaks)
        {
            Difference[] found = [.. comparison.Unlisted.Where(each => each.Upgrade.Scenario == scenario && Regex.IsMatch($"{each.After}", outcome))];
            TestContext.Out.WriteLine($"{found.DistinctBy(each => each.Upgrade.Program).Count()} programs, such as: {found.FirstOrDefault()}");
            Assert.That(found, Is.Not.Empty, outcome);
        }
    }

    private static RandomProgram[] Programs(int first, int count) => [.. Enumerable.Range(first, count).Select(number => new RandomProgram(number))];

    private static string Describe(IReadOnlyList<Difference> differences) => string.Join("\n\n", [
        .. differences.DistinctBy(each => each.Upgrade.Program).Take(20).Select(each => $"{each}"),
        $"To repeat one, set TSDB_SEED to its number and TSDB_PROGRAMS to 1. The first:\n{new RandomProgram(differences[0].Upgrade.Program).Source}"]);
}
