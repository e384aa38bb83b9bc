using System.CommandLine;
using Tsdb.Model.Matching;
using Tsdb.Model.Text;
using Tsdb.Rules;
using Tsdb.Rules.Files;
using Tsdb.Storage.Files;
using Tsdb.Tool.RuleTesting;

namespace Tsdb.Tool.Verbs;

/// <summary><c>tsdb rules</c>: checks, tests and backfills Prometheus' rule files.</summary>
internal static class RulesVerb
{
    public static Command Create() =>
        new("rules", "Check, test and backfill recording and alerting rules.") { CreateCheck(), CreateTest(), RulesBackfillVerb.Create().ForTenant() };

    /// <summary>The argument of each subcommand.</summary>
    public static Argument<string[]> Files(string description) => new("file") { Description = description, Arity = ArgumentArity.OneOrMore };

    /// <summary>Creates a reader of local files that prints its warnings.</summary>
    public static RuleTester Reader(ParseResult parsed) => new(PhysicalFileSystem.Instance, warning => WriteError(parsed, $"warning: {warning}"));

    /// <summary>Prints a result, with control characters escaped.</summary>
    public static void Print(ParseResult parsed, string text) => parsed.InvocationConfiguration.Output.WriteLine(VisibleText.Of(text));

    /// <summary>Prints the lines of an error or a warning, with control characters escaped.</summary>
    public static void WriteError(ParseResult parsed, string text) =>
        Array.ForEach(text.Split('\n'), line => parsed.InvocationConfiguration.Error.WriteLine(VisibleText.Of(line)));

    /// <summary>Warns of the bounds that rules spell otherwise than a scrape does.</summary>
    /// <param name="parsed">Receives the warnings.</param>
    /// <param name="groups">The rules.</param>
    /// <param name="mayBeScraped">Returns false for a bound whose series are known to keep their spelling.</param>
    public static void WarnOfBounds(ParseResult parsed, IReadOnlyList<RuleGroup> groups, Func<NamedBound, bool> mayBeScraped)
    {
        HashSet<(string, string)> setByRules = [.. groups.SelectMany(one => one.Rules).SelectMany(rule => rule.Labels).Select(one => (one.Name, one.Text))];
        IEnumerable<string> warnings =
            from one in groups
            from rule in one.Rules
            from bound in rule.Inputs.Bounds
            where bound.MissedScraped is not null && !setByRules.Contains((bound.Matcher.Name, bound.Text)) && mayBeScraped(bound)
            select $"warning: {one.File}: {rule.Name}: {bound.Matcher} misses scraped series, which have {bound.Matcher.Name}=\"{bound.MissedScraped}\". "
                + "Series from remote write or OTLP keep their sender's spelling.";
        warnings.Distinct().ToList().ForEach(warning => WriteError(parsed, warning));
    }

    private static Command CreateCheck()
    {
        Argument<string[]> files = Files("Rule files");
        var command = new Command("check", "Check the syntax, expressions and templates of rule files.") { files };
        command.SetAction(parsed => parsed.GetValue(files)!.Max(path => Check(path, parsed) ? 0 : 1));
        return command;
    }

    private static bool Check(string path, ParseResult parsed)
    {
        try
        {
            IReadOnlyList<RuleGroup> groups = Reader(parsed).ReadRules(path);
            WarnOfBounds(parsed, groups, _ => true);
            Rule[] rules = [.. groups.SelectMany(group => group.Rules)];
            foreach (IGrouping<string, Rule> same in rules.GroupBy(rule => rule.Identity).Where(same => same.Count() > 1))
            {
                WriteError(parsed, $"warning: {path}: {same.Count()} rules have the name {same.First().Name} and the same labels");
            }

            Print(parsed, $"{path}: valid, {rules.Length} {(rules.Length == 1 ? "rule" : "rules")}");
            return true;
        }
        catch (ConfigurationException error)
        {
            WriteError(parsed, error.Message);
            return false;
        }
    }

    private static Command CreateTest()
    {
        Argument<string[]> files = Files("Test files in the format of promtool test rules");
        var run = new Option<string[]>("--run") { Description = "Run only the tests whose name contains a match; repeatable", HelpName = "regex" };
        var junit = new Option<string?>("--junit") { Description = "Also write the results to this file as JUnit XML", HelpName = "file" };
        var command = new Command("test", "Run unit tests of rules in memory, without a server.") { files, run, junit };
        command.SetAction(async (parsed, cancellationToken) =>
        {
            Func<string, bool>[] filters = [.. (parsed.GetValue(run) ?? []).Select(Filter)];
            var all = new List<RuleTestResult>();
            foreach (string path in parsed.GetValue(files)!)
            {
                IReadOnlyList<RuleTestResult> results =
                    await Reader(parsed).RunAsync(path, name => filters.Length == 0 || filters.Any(matches => matches(name)), cancellationToken);
                RuleTestResult[] failed = [.. results.Where(result => result.Failures.Count > 0)];
                Array.ForEach(failed, result => WriteError(parsed, $"FAILED: {result.Name}\n{string.Join('\n', result.Failures)}"));
                Print(parsed, $"{path}: {results.Count - failed.Length} passed, {failed.Length} failed");
                all.AddRange(results);
            }

            if (parsed.GetValue(junit) is { Length: > 0 } report)
            {
                await File.WriteAllTextAsync(report, $"{RuleTestResult.ToJUnit(all)}\n", cancellationToken);
            }

            return all.Exists(result => result.Failures.Count > 0) ? 1 : 0;
        });
        return command;
    }

    private static Func<string, bool> Filter(string expression)
    {
        try
        {
            CapturingPattern pattern = CapturingPattern.ParseForSearch(expression);
            return name => pattern.TryFind(System.Text.Encoding.UTF8.GetBytes(name), 0, new (int, int)[pattern.GroupCount + 1], long.MaxValue, out _);
        }
        catch (ArgumentException error)
        {
            throw new FormatException($"--run: {error.Message}", error);
        }
    }
}
