using System.Text.Json;
using Tsdb.Embedded;
using Tsdb.Model.Labels;
using Tsdb.Query;
using Tsdb.Rules.Evaluation;
using Tsdb.Rules.Files;
using Tsdb.Testing.Files;

namespace Tsdb.Rules.Tests.Files;

public sealed class RuleFileTests
{
    private static string Cases =>
        Path.Combine(RepositoryPaths.ConformanceWith("rules") ?? throw new IgnoreException(RepositoryPaths.NoConformanceData), "rules");

    [Test]
    public void Parse_SeveralErrors_ReportsEachWithItsLine()
    {
        var error = Assert.Throws<ConfigurationException>(() => RuleGroups.Parse("""
            groups:
            - name: g
              rules:
              - {record: a, expr: sum(}
              - {record: b, expr: up, for: 1m}
            - name: g
            """));
        Assert.That(
            error.Message.Split('\n').Select(line => string.Join(' ', line.Split(' ')[..2])),
            Is.EqualTo(["rules:4: groups[0].rules[0].expr:", "rules:5: groups[0].rules[1].for:", "rules:6: groups[1].name:"]));
    }

    [Test]
    public void Parse_ConformanceCases_AgreeWithPromtool([Values] bool areOwn)
    {
        IEnumerable<(string Name, string Text, bool IsValid)> cases = areOwn
            ? File.ReadLines(Path.Combine(RepositoryPaths.Recorded, "rules", "rule-files.jsonl")).Select(line => JsonElement.Parse(line))
                .Select(one => (one.GetProperty("name").GetString()!, one.GetProperty("text").GetString()!, one.GetProperty("valid").GetBoolean()))
            : File.ReadLines(Path.Combine(Cases, "rulefmt", "verdicts.tsv")).Select(line => line.Split('\t'))
                .Select(one => (one[0], File.ReadAllText(Path.Combine(Cases, "rulefmt", one[0])), one[1] == "pass"));
        Assert.That(cases.Where(one => IsValid(one.Text) != one.IsValid).Select(one => one.Name), Is.Empty);

        static bool IsValid(string text)
        {
            var reader = new RuleFileReader("f.yml", QueryFeatures.Default);
            reader.ReadFile(text);
            return reader.Errors.Count == 0;
        }
    }

    [Test]
    public async Task Evaluate_PublicCollections_NoRuleFails()
    {
        string[] files = Directory.GetFiles(Path.Combine(Cases, "collections"), "*.y*ml", SearchOption.AllDirectories);
        await using TimeSeriesDatabase db = await TimeSeriesDatabase.OpenAsync("/data", new() { FileSystem = new InMemoryFileSystem() });
        var environment = new RuleEnvironment(new DatabaseRuleHost(db));
        var errors = new List<string?>();
        foreach (RuleGroup group in files.SelectMany(file => RuleGroups.Parse(File.ReadAllText(file), file, QueryFeatures.Default).Groups))
        {
            var evaluator = new GroupEvaluator(group, environment, LabelSet.Empty);
            await evaluator.EvaluateAsync(environment.NowMs, default);
            errors.AddRange(evaluator.Rules.Select(rule => rule.State.Status.Error));
        }

        Assert.That(errors, Has.Count.GreaterThan(1000).And.All.Null);
    }
}
