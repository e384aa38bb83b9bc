using System.Globalization;
using Tsdb.Conformance.Tests.Reading;
using Tsdb.Conformance.Tests.Running;
using Tsdb.Testing.Files;

namespace Tsdb.Conformance.Tests;

/// <summary>Runs Prometheus' promqltest scripts, one test per eval, over data in the memtable, in blocks, after a restart and in three shard groups.</summary>
[NonParallelizable]
public sealed class ConformanceTests
{
    private readonly CaseEvaluator _evaluator = new();

    public static IEnumerable<TestCaseData> Cases() =>
        Scripts().SelectMany(ScriptCase.ReadAll).Select(static script => new TestCaseData(script).SetArgDisplayNames(script.ToString()));

    [OneTimeTearDown]
    public async Task DisposeEvaluator() => await _evaluator.DisposeAsync();

    [TestCaseSource(nameof(Cases))]
    public async Task Eval_ReturnsExpectedResult(object script)
    {
        Outcome outcome = await _evaluator.EvaluateAsync((ScriptCase)script);

        outcome.Report();
    }

    [Test]
    public async Task AllScripts_PrintSummary_NoEvalFails()
    {
        if (!Scripts().Any())
        {
            throw new IgnoreException(RepositoryPaths.NoConformanceData);
        }

        var table = new List<string> { $"{"script",-28} {"cases",6} {"passed",6} {"unsupported",11} {"failed",6}" };
        var all = new List<Outcome>();
        foreach (string path in Scripts())
        {
            var outcomes = new List<Outcome>();
            foreach (ScriptCase script in ScriptCase.ReadAll(path))
            {
                outcomes.Add(await _evaluator.EvaluateAsync(script));
            }

            table.Add(Row(Path.GetFileName(path), outcomes));
            all.AddRange(outcomes);
        }

        table.Add(Row("all", all));
        TestContext.Out.WriteLine(string.Join(Environment.NewLine, table));
        Assert.That(all.Count(static outcome => outcome.Failure is not null), Is.Zero);

        // Any failure over data with start timestamps counts as unsupported, so a new one shows only in this number.
        Assert.That(all.Count(static outcome => outcome.IsUnsupported), Is.EqualTo(18));
    }

    private static IEnumerable<string> Scripts() => RepositoryPaths.Conformance is { } directory
        ? Directory.EnumerateFiles(Path.Combine(directory, "promql"), "*.test").Order(StringComparer.Ordinal)
        : [];

    private static string Row(string name, List<Outcome> outcomes)
    {
        int failed = outcomes.Count(static outcome => outcome.Failure is not null);
        int unsupported = outcomes.Count(static outcome => outcome.IsUnsupported);
        int passed = outcomes.Count - failed - unsupported;
        return string.Create(CultureInfo.InvariantCulture, $"{name,-28} {outcomes.Count,6} {passed,6} {unsupported,11} {failed,6}");
    }
}
