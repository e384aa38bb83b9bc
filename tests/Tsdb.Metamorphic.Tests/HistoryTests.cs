using System.Collections.Concurrent;
using System.Diagnostics;
using Tsdb.Metamorphic.Tests.Deployments;
using Tsdb.Metamorphic.Tests.Drawing;
using Tsdb.Metamorphic.Tests.Steps;
using Tsdb.Testing.Files;
using Tsdb.Testing.Samples;

namespace Tsdb.Metamorphic.Tests;

public sealed class HistoryTests
{
    private const int Length = 120;
    private const int AtOnce = 5; // a cluster mostly waits for its timers

    private static readonly string? OnlyLayout = Environment.GetEnvironmentVariable("TSDB_LAYOUT");
    private static readonly TimeSpan Duration = TimeSpan.FromMinutes(TestSize.Of(quick: 120, full: 120, "TSDB_HISTORY_MINUTES"));
    private static readonly TimeSpan ShrinkLimit = TimeSpan.FromSeconds(TestSize.Of(quick: 120, full: 900, "TSDB_SHRINK_SECONDS"));

    [Test]
    public async Task Histories_InAnyDeployment_HaveTheAnswersOfAPlainServer()
    {
        Assert.That(OnlyLayout, Is.Null.Or.AnyOf(Enum.GetNames<Layout>()), "TSDB_LAYOUT");
        long start = Stopwatch.GetTimestamp();
        ConcurrentQueue<Failure> failures = [];
        IEnumerable<int> seeds = Enumerable.Range(TestSize.Seed, TestSize.Of(quick: Enum.GetValues<Layout>().Length, full: 1_000_000, "TSDB_HISTORIES"))
            .Where(seed => OnlyLayout is null || $"{History.LayoutOf(seed)}" == OnlyLayout);
        Assert.That(seeds.Take(1), Is.Not.Empty, "no seed of TSDB_SEED and TSDB_HISTORIES has the layout of TSDB_LAYOUT");
        seeds = seeds.TakeWhile(_ => failures.IsEmpty && Stopwatch.GetElapsedTime(start) < Duration);
        await Parallel.ForEachAsync(seeds, new ParallelOptions { MaxDegreeOfParallelism = AtOnce }, async (seed, _) =>
        {
            var history = History.Of(seed, Length);
            if (await history.RunAsync() is { } failure)
            {
                failures.Enqueue(failure);
                return;
            }

            Coverage.Add(history);
        });

        await TestContext.Error.WriteLineAsync($"From TSDB_SEED={TestSize.Seed} on:\n{Coverage.Report()}"); // the log has no other output
        if (failures.MinBy(failure => failure.History.Steps.Count) is { } shortest)
        {
            Failure shrunk = await new Shrinker(shortest, history => history.RunAsync(), ShrinkLimit).ShrinkAsync();
            Assert.Fail($"Repeat with: TSDB_SEED={shortest.History.Seed} TSDB_HISTORIES=1 tests/run.sh Metamorphic\n"
                + $"{shrunk}All failed seeds: {string.Join(", ", failures.Select(failure => failure.History.Seed))}");
        }

        Assert.That(Coverage.ShareWithRows, Is.GreaterThan(0.5), "equal refusals and empty answers show little");
    }

    [Test]
    public void StatedLimits_AreInTheManual()
    {
        Assert.That(StatedLimit.All.Where(limit => !TextOf(limit.Page).Contains(limit.Sentence, StringComparison.Ordinal)), Is.Empty);

        static string TextOf(string page) => string.Join(' ', File.ReadLines(Path.Combine(RepositoryPaths.Root, "docs", page)).Select(line => line.Trim()));
    }

    [Test]
    public void ShortForm_DrawsEveryOperation()
    {
        IEnumerable<string> drawn = Enumerable.Range(1, Enum.GetValues<Layout>().Length).SelectMany(seed => History.Of(seed, Length).Features);

        Assert.That(Operation.All.Select(operation => operation.Name).Except(drawn), Is.Empty, "give these a higher weight");
    }

    [Test]
    public void History_OfASeed_IsAlwaysTheSame() =>
        Assert.That(((int[])[7, 7, 16]).Select(seed => string.Join('\n', History.Of(seed, Length).Steps)).Distinct(), Has.Exactly(2).Items);

    [Test]
    public async Task Shrinker_KeepsOnlyTheStepsAndRowsThatAFailureNeeds()
    {
        var draw = new Draw(new Random(1), "a");
        Step[] steps = [.. Enumerable.Range(0, 100).Select(index => index % 9 == 0 ? Upkeeps.Flush(draw) : (Step)Writes.Numbers(draw))];
        string needed = $"{draw.Rows[200]}";
        var history = new History(1, Layout.Tier, Tuning.Draw(draw.Random), StartsFromRelease: true, [.. steps, OtherQuestions.Everything]);

        Failure shrunk = await new Shrinker(Run(history)!, own => Task.FromResult(Run(own)), TimeSpan.MaxValue).ShrinkAsync();

        Assert.That((shrunk.History.Layout, shrunk.History.Tuning, shrunk.History.StartsFromRelease), Is.EqualTo((Layout.Server, Tuning.Plain, false)));
        Assert.That(shrunk.History.Steps.Select(step => step.GetType()), Is.EqualTo([typeof(Change), typeof(Upkeep), typeof(Question)]));
        Assert.That(shrunk.History.Steps[0].Text.Split('\n')[1..], Has.One.Items.And.One.EndWith(needed));

        Failure? Run(History own) => own.Steps.SkipWhile(step => !step.Text.Contains(needed, StringComparison.Ordinal)).OfType<Upkeep>().Any()
            ? new Failure(own, "the row was flushed", IsException: false)
            : null;
    }
}
