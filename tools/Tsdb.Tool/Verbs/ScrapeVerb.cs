using System.CommandLine;
using System.Diagnostics.Metrics;
using System.Text.Json;
using System.Text.Json.Nodes;
using Microsoft.Extensions.Logging.Abstractions;
using Tsdb.Model.Labels;
using Tsdb.Monitoring.Configuration;
using Tsdb.Monitoring.Relabeling;
using Tsdb.Monitoring.Scraping;
using Tsdb.Monitoring.Sources;
using Tsdb.Rules;
using Tsdb.Rules.Files;
using Tsdb.Storage.Files;
using static Tsdb.Tool.Verbs.RulesVerb;

namespace Tsdb.Tool.Verbs;

/// <summary><c>tsdb scrape</c>: checks a Prometheus configuration, and shows its targets.</summary>
internal static class ScrapeVerb
{
    private static readonly TimeSpan DiscoveryTimeout = TimeSpan.FromSeconds(30);

    public static Command Create() => new("scrape", "Check a Prometheus configuration, and list its targets.") { CreateCheck(), CreateTargets() };

    private static Command CreateCheck()
    {
        var syntaxOnly = new Option<bool>("--syntax-only") { Description = "Do not open the rule, job, target and credential files that it names" };
        var command = new Command("check", "Check a configuration as the server would, and the files that it names.");
        var file = new ConfigArguments(command);
        command.Options.Add(syntaxOnly);
        command.SetAction(parsed =>
        {
            if (file.Load(parsed, readsNamedFiles: !parsed.GetValue(syntaxOnly)) is not { } config)
            {
                return 1;
            }

            WarnOfBounds(parsed, config.RuleGroups, bound => config.Jobs.Any(job => MayScrape(job, bound)));
            string[] errors = parsed.GetValue(syntaxOnly) ? [] : CheckFiles(config, parsed);
            Array.ForEach(errors, error => WriteError(parsed, error));
            if (errors.Length == 0)
            {
                Print(parsed, $"{file.PathIn(parsed)}: valid; jobs: {config.Jobs.Count}"
                    + (parsed.GetValue(syntaxOnly) ? "" : $", rules: {config.RuleGroups.Sum(group => group.Rules.Count)}"));
            }

            return errors.Length == 0 ? 0 : 1;
        });
        return command;
    }

    private static string[] CheckFiles(LoadedConfig config, ParseResult parsed) =>
    [
        .. config.MissingRuleFiles,
        .. config.CredentialFiles.Where(path => !File.Exists(path)).Select(path => $"{path} does not exist"),
        .. TargetCheck.FindErrors(config, PhysicalFileSystem.Instance, warning => WriteError(parsed, $"warning: {warning}")),
    ];

    // A job is not the source if the selector excludes its name. One that relabels the bound may restore the exporter's spelling.
    private static bool MayScrape(ScrapeConfig job, NamedBound bound)
    {
        bool mayRename = job.HonorsLabels || job.TargetRelabeler.Sets("job") || job.MetricRelabeler.Sets("job");
        byte[] name = System.Text.Encoding.UTF8.GetBytes(job.Name);
        bool isSelected = mayRename || bound.Selector.Matchers.Where(matcher => matcher.Name == "job").All(matcher => matcher.Matches(name));
        return isSelected && !job.MetricRelabeler.Sets(bound.Matcher.Name);
    }

    private static Command CreateTargets()
    {
        var command = new Command("targets", "Run a job's discovery, and show how each target is relabeled. Nothing is scraped.");
        var file = new ConfigArguments(command);
        var name = new Argument<string>("job") { Description = "The job_name" };
        var json = new Option<bool>("--json") { Description = "Print the labels before and after relabeling as JSON" };
        command.Arguments.Add(name);
        command.Options.Add(json);
        command.SetAction(async (parsed, cancellationToken) =>
        {
            if (file.Load(parsed, readsNamedFiles: true) is not { } config)
            {
                return 1;
            }

            if (config.Jobs.FirstOrDefault(job => job.Name == parsed.GetValue(name)) is not { } job)
            {
                WriteError(parsed, $"There is no job {parsed.GetValue(name)}. The jobs are: {string.Join(", ", config.Jobs.Select(other => other.Name))}.");
                return 1;
            }

            using var meter = new Meter("tsdb");
            var services = new MonitoringServices(PhysicalFileSystem.Instance, TimeProvider.System, NullLoggerFactory.Instance, meter, "tsdb")
            {
                Environment = Environment.GetEnvironmentVariable,
            };
            TargetSurvey survey = await TargetSurvey.RunAsync(services, job, DiscoveryTimeout, cancellationToken);
            IEnumerable<string> lines = parsed.GetValue(json)
                ? new JsonArray([.. survey.Targets.Select(ToJson)]).ToJsonString(new JsonSerializerOptions { WriteIndented = true, NewLine = "\n" }).Split('\n')
                : survey.Targets.SelectMany(target => Describe(job, target))
                    .Append($"{survey.Targets.Count(one => one.IsKept)} of {survey.Targets.Count} kept");
            lines.ToList().ForEach(line => Print(parsed, line));
            survey.Errors.ToList().ForEach(error => WriteError(parsed, error));
            return survey.Errors.Count == 0 ? 0 : 1;
        });
        return command;
    }

    private static JsonObject ToJson(ScrapeTarget target)
    {
        var json = new JsonObject { ["discoveredLabels"] = Of(target.Discovered), ["labels"] = Of(target.AllLabels) };
        if (target.Error is not null)
        {
            json["error"] = target.Error;
        }

        return json;

        static JsonObject Of(LabelSet labels) => new(labels.Select(label => KeyValuePair.Create(label.Name, (JsonNode?)label.Value)));
    }

    private static IEnumerable<string> Describe(ScrapeConfig job, ScrapeTarget target)
    {
        LabelSet before = target.Discovered;
        yield return $"{before["__address__"]}: {(target.IsKept ? $"scraped at {target.Url} as {target.Labels}" : target.Error ?? "dropped")}";
        yield return $"  discovered: {before}";
        foreach ((int index, (RelabelRule rule, LabelSet? result)) in job.TargetRelabeler.Trace(before).Index())
        {
            LabelSet after = result ?? before;
            string[] changes =
            [
                .. after.Where(label => before[label.Name] != label.Value).Select(label => $"{label.Name}=\"{label.Value}\""),
                .. before.Where(label => after[label.Name].Length == 0).Select(label => $"{label.Name} removed"),
            ];
            string outcome = result is null ? "dropped" : changes.Length == 0 ? "no change" : string.Join(", ", changes);
            yield return $"  {index + 1}. {rule.Action.ToString().ToLowerInvariant()}: {outcome}";
            before = after;
        }
    }

    // The file, and the server's flags that change how it is read.
    private sealed class ConfigArguments
    {
        private readonly Argument<string> _file = new("file") { Description = "A prometheus.yml" };
        private readonly Option<bool> _expands = new("--prometheus-expand-env") { Description = "Replace %{NAME} with environment variables" };
        private readonly Option<string[]> _ignored = new("--prometheus-ignore") { Description = "An unsupported key to ignore; repeatable", HelpName = "key" };

        public ConfigArguments(Command command)
        {
            command.Arguments.Add(_file);
            command.Options.Add(_expands);
            command.Options.Add(_ignored);
        }

        public string PathIn(ParseResult parsed) => parsed.GetValue(_file)!;

        // Prints the warnings; null after printing an error.
        public LoadedConfig? Load(ParseResult parsed, bool readsNamedFiles)
        {
            try
            {
                LoadedConfig config = new ConfigLoader(PhysicalFileSystem.Instance, PathIn(parsed))
                {
                    Environment = Environment.GetEnvironmentVariable,
                    ExpandsEnvironment = parsed.GetValue(_expands),
                    Ignored = parsed.GetValue(_ignored) ?? [],
                    ReadsNamedFiles = readsNamedFiles,
                }.Load();
                config.Warnings.ToList().ForEach(warning => WriteError(parsed, $"warning: {warning}"));
                return config;
            }
            catch (ConfigurationException error)
            {
                WriteError(parsed, error.Message);
                return null;
            }
        }
    }
}
