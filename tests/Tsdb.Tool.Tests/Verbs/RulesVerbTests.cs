using System.CommandLine;
using System.Xml.Linq;
using Tsdb.Testing.Files;
using Tsdb.Testing.Processes;
using Tsdb.Tool.Verbs;

namespace Tsdb.Tool.Tests.Verbs;

public sealed class RulesVerbTests
{
    private TemporaryDirectory _directory;

    [SetUp]
    public void CreateDirectory() => _directory = new TemporaryDirectory();

    [TearDown]
    public void DeleteDirectory() => _directory.Dispose();

    [TestCase("unit", "test")]
    [TestCase("promtool", "test", "start-time-test.yml\tpass")]
    [TestCase("rulefmt", "check")]
    public async Task Run_ConformanceFiles_GivePromtoolsVerdicts(string kind, string verb, params string[] moreVerdicts)
    {
        string root = kind == "unit"
            ? RepositoryPaths.Recorded
            : RepositoryPaths.ConformanceWith("rules") ?? throw new IgnoreException(RepositoryPaths.NoConformanceData);
        string directory = Path.Combine(root, "rules", kind);
        using IDisposable scope = Assert.EnterMultipleScope();
        foreach (string[] verdict in File.ReadLines(Path.Combine(directory, "verdicts.tsv")).Concat(moreVerdicts).Select(line => line.Split('\t')))
        {
            (int exitCode, string output) = await RunAsync(verb, Path.Combine(directory, verdict[0]));

            Assert.That(exitCode, Is.EqualTo(verdict[1] == "pass" ? 0 : 1), output);
        }
    }

    [Test]
    public async Task Check_SeveralFiles_ReportsEachAndOnlyWarnsOfDuplicates()
    {
        string twice = Write("twice.yml", "groups: [{name: g, rules: [{record: a, expr: '1'}, {record: a, expr: '2'}]}]");
        string bad = Write("bad.yml", "groups:\n- name: g\n  rules:\n  - {alert: A, expr: '1', labels: {a: '{{ nothing }}'}}");

        (int exitCode, string output) = await RunAsync("check", bad, _directory["missing.yml"], twice);

        Assert.That((exitCode, (await RunAsync("check", twice)).ExitCode), Is.EqualTo((1, 0)));
        Assert.That(output, Does.Contain("bad.yml:4: ").And.Contain("missing.yml: ").And.Contain("2 rules have the name a").And.Contain("valid, 2 rules"));
    }

    [TestCase("utf-16", 0, "valid, 1 rule")]
    [TestCase("latin1", 1, "r.yml: byte 17 is not valid UTF-8")]
    public async Task Check_OtherEncoding_GivesTheServersVerdict(string encoding, int expectedCode, string expected)
    {
        await File.WriteAllTextAsync(
            _directory["r.yml"], "groups: [{name: cé, rules: [{record: a, expr: '1'}]}]", System.Text.Encoding.GetEncoding(encoding));

        (int exitCode, string output) = await RunAsync("check", _directory["r.yml"]);

        Assert.That((exitCode, output.Contains(expected, StringComparison.Ordinal)), Is.EqualTo((expectedCode, true)), output);
    }

    [Test]
    public async Task Check_Directory_IsNamedAsOne() => Assert.That((await RunAsync("check", _directory.Path)).Output, Does.Contain("is a directory"));

    [Test]
    public async Task Test_SelectedTests_ReportsTheDifferenceAndWritesJUnit()
    {
        Write("a.rules", "groups: [{name: g, rules: [{alert: A, expr: m > 1, annotations: {v: '{{ $value }} {{ query `m` | len }}'}}]}]");
        string tests = Write("t.yml", """
            rule_files: ['*.rules']
            tests:
            - name: is right
              input_series: &input [{series: 'm{a="b"}', values: 0+1x3}]
              alert_rule_test: [{eval_time: 150s, alertname: A, exp_alerts: [{exp_labels: {a: b}, exp_annotations: {v: 2 1}}]}]
            - name: is wrong
              input_series: *input
              promql_expr_test: [{eval_time: 1m, expr: m, exp_samples: [{labels: m, value: 1}]}]
            - name: other
              input_series: [{series: '{'}]
            """);

        (int exitCode, string output) = await RunAsync("test", tests, "--run", "s r", "--run", "ong$", "--junit", _directory["out.xml"]);

        Assert.That(exitCode, Is.EqualTo(1));
        Assert.That(output, Does.Contain("t.yml:8: tests[1].promql_expr_test[0]: m at 1m").And.Contain("1 passed, 1 failed"));
        Assert.That(
            XElement.Load(_directory["out.xml"]).Descendants("testcase").Select(test => ((string?)test.Attribute("name"), test.HasElements)),
            Is.EqualTo(new[] { ("is right", false), ("is wrong", true) }));
    }

    [Test]
    public async Task Test_InvalidSeries_FailsWithItsPosition()
    {
        string[] lines =
        [
            "m{", "m{a}", "m{a=\"b\" c=\"d\"}", "m{a=\"1\",a=\"2\"}", "m{a=\"\\q\"}", "m{\"\"=\"a\"}", "{} 1", "1", "m 1x99999999999", "m 1+2", "m 1.2.3",
            "m {{size:1}}", "m {{sum:1 sum:2}}", "m {{schema:99}}", "m {{offset:1e9}}", "m {{counter_reset_hint:no}}", "m {{count:1}",
        ];
        foreach (string line in lines)
        {
            (int exitCode, string output) = await RunAsync("test", Write("t.yml", $"tests: [{{input_series: [{{series: '{line}'}}]}}]"));

            Assert.That((exitCode, output.Contains("t.yml:1: tests[0].input_series[0]: ", StringComparison.Ordinal)), Is.EqualTo((1, true)), line + output);
        }
    }

    [Test]
    public async Task Backfill_RealServer_WritesRulesInOrderWithStalenessMarkers()
    {
        await using ServerProcess server = await ServerProcess.StartAsync(_directory["data"]);
        long start = TimeProvider.System.GetUtcNow().ToUnixTimeSeconds() - 7200;
        await server.WriteAsync(string.Concat(Enumerable.Range(0, 60).Select(minute => $"m,k=a v={minute} {start + (60 * minute)}000000000\n")));
        string rules = Write("r.yml", """
            groups:
            - name: g
              rules:
              - {record: high, expr: m_v >= 40 < 50}
              - {record: both, expr: m_v >= 20}
              - {record: both, expr: m_v < 20}
              - {alert: Replayed, expr: m_v}
              - {record: doubled, expr: 2 * high, labels: {from: high}}
              - {record: pinned, expr: m_v @ end()}
              - {record: clash, expr: 'm_v * on () (m_v or label_replace(high, "k", "b", "", ""))'}
              - {record: twins, expr: 'm_v or label_replace(m_v == 7, "k", "b", "", "")', labels: {k: c}}
            """);

        (int exitCode, string output) =
            await RunAsync("backfill", rules, "--start", $"{start}", "--end", $"{start + 3599}.999", "--server", $"{server.Client.BaseAddress}");

        Assert.That(exitCode, Is.EqualTo(1));
        Assert.That(output, Does.Contain("clash: 10 evaluations failed").And.Contain("twins: 1 evaluations failed").And.Contain("Replayed: 1 alert"));
        foreach ((string name, int sum) in new[] { ("high", 445), ("doubled{from='high'}", 890), ("both", 1770), ("pinned", 1770), ("twins", 1763) })
        {
            Assert.That(await server.QueryNumberAsync($"sum_over_time({name}[2h])", start + 3600), Is.EqualTo(sum), name);
        }

        Assert.That(await server.QueryNumberAsync("count_over_time(clash[2h])", start + 3600), Is.EqualTo(50));
        Assert.That(await server.QueryNumberAsync("count(high or doubled) or vector(0)", start + (51 * 60)), Is.Zero);
    }

    [Test]
    public async Task Backfill_CopiesOfAFile_ShowTheFiringsAndStoreOneHistory()
    {
        const long Start = 1_700_000_040; // 22:14:00
        await using ServerProcess server = await ServerProcess.StartAsync(_directory["data"]);
        await server.WriteAsync(string.Concat(Enumerable.Range(0, 60).Select(minute =>
            $"m,k=a v={(minute is 2 or (>= 10 and < 20) or 21 or >= 50 ? 1 : 0)} {Start + (60 * minute)}000000000\n")));
        const string Rules = "groups: [{name: f, rules: [{alert: A, expr: r > 0, for: 3m, keep_firing_for: 2m}]}, {name: g, rules: [{record: r, expr: m_v}]}]";
        string[] range = ["--start", $"{Start}", "--end", $"{Start + 3599}.999", "--server", $"{server.Client.BaseAddress}"];

        (int exitCode, string output) = await RunAsync(["backfill", Write("r.yml", Rules), .. range]);
        await RunAsync(["backfill", Write("copy.yml", Rules), .. range]);

        // The times of each group have an offset of less than a minute, so the alert may see a value a minute late.
        Assert.That(exitCode, Is.Zero, output);
        Assert.That(output.ReplaceLineEndings("\n"), Does.Match("""
            f: A: 2 alerts would have fired
              2023-11-14 22:2[78]:..Z to 2023-11-14 22:3[89]:..Z  \{k="a"\}
              2023-11-14 23:0[78]:..Z to the end  \{k="a"\}
            """.ReplaceLineEndings("\n")));
        Assert.That(await server.QueryNumberAsync("count_over_time(r[2h])", Start + 3600), Is.EqualTo(60));
        Assert.That(await server.QueryNumberAsync("count(count_over_time(ALERTS[2h])) or vector(0)", Start + 3600), Is.Zero);
    }

    [TestCase("b_bucket{le=\"1\"}", true)]
    [TestCase("b_bucket{le=~\"0.5|10\"}", true)]
    [TestCase("s{quantile=\"1\"}", true)]
    [TestCase("b_bucket{le=\"1.0\"} / b_bucket{le=\"+Inf\"} + s{quantile=\"0.99\"}", false)]
    [TestCase("b_bucket{le=~\"1(.0)?\"}", false)]
    public async Task Check_BoundThatNoScrapeHas_IsAWarning(string expression, bool expected)
    {
        (int exitCode, string output) = await RunAsync("check", Write("r.yml", $"groups: [{{name: g, rules: [{{record: r, expr: '{expression}'}}]}}]"));

        Assert.That((exitCode, output.Contains("misses scraped series", StringComparison.Ordinal)), Is.EqualTo((0, expected)), output);
    }

    [Test]
    public async Task Test_SloOfTheManual_Passes()
    {
        string[] blocks = (await File.ReadAllTextAsync(Path.Combine(RepositoryPaths.Root, "docs", "using", "slo.md"))).Split("```");
        string[] files = [.. blocks.Where(block => block.StartsWith("yaml", StringComparison.Ordinal)).Select(block => block["yaml".Length..])];
        Write("slo.yml", files[0]);

        (int exitCode, string output) = await RunAsync("test", Write("slo_test.yml", files[1]));

        Assert.That((exitCode, output.Contains("1 passed, 0 failed", StringComparison.Ordinal)), Is.EqualTo((0, true)), output);
    }

    private static async Task<(int ExitCode, string Output)> RunAsync(params string[] arguments)
    {
        using var output = new StringWriter();
        var configuration = new InvocationConfiguration { Output = output, Error = output, EnableDefaultExceptionHandler = false };
        return (await CommandTree.Create().Parse(["rules", .. arguments]).InvokeAsync(configuration), output.ToString());
    }

    private string Write(string name, string text)
    {
        File.WriteAllText(_directory[name], text);
        return _directory[name];
    }
}
