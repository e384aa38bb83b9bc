using Tsdb.Conformance.Tests.Reading;
using Tsdb.Conformance.Tests.Running;

namespace Tsdb.Conformance.Tests;

/// <summary>Runs this repository's scripts. Every eval must pass.</summary>
[NonParallelizable]
public sealed class OwnScriptTests
{
    private readonly CaseEvaluator _evaluator = new();

    public static IEnumerable<TestCaseData> Cases() =>
        Directory.EnumerateFiles(Path.Combine(AppContext.BaseDirectory, "Scripts"), "*.test")
            .Order(StringComparer.Ordinal)
            .SelectMany(ScriptCase.ReadAll)
            .Select(static script => new TestCaseData(script).SetArgDisplayNames(script.ToString()));

    [OneTimeTearDown]
    public async Task DisposeEvaluator() => await _evaluator.DisposeAsync();

    [TestCaseSource(nameof(Cases))]
    public async Task Eval_ReturnsExpectedResult(object script)
    {
        Outcome outcome = await _evaluator.EvaluateAsync((ScriptCase)script);

        outcome.Report();
    }
}
