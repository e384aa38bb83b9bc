using System.IO.Hashing;
using System.Text.RegularExpressions;
using Tsdb.Model.Files;
using Tsdb.Monitoring.Sources;
using Tsdb.Query;
using Tsdb.Rules;
using Tsdb.Rules.Files;
using Tsdb.Rules.Yaml;

namespace Tsdb.Monitoring.Configuration;

/// <summary>Reads a Prometheus configuration file and the job and rule files that it names. Not thread-safe.</summary>
/// <param name="files">The file system.</param>
/// <param name="path">The main file; null for an empty configuration.</param>
internal sealed partial class ConfigLoader(IFileSystem files, string? path)
{
    private List<string> _patterns = []; // of the last load, as far as it got
    private XxHash64 _read = new();

    /// <inheritdoc cref="ConfigSource.Environment"/>
    public Func<string, string?> Environment { get; init; } = static _ => null;

    /// <summary>True to replace <c>%{NAME}</c> in values. Rule files are left as they are.</summary>
    public bool ExpandsEnvironment { get; init; }

    /// <inheritdoc cref="ConfigSource.Ignored"/>
    public IReadOnlyCollection<string> Ignored { get; init; } = [];

    /// <summary>The parts of PromQL that rules may use.</summary>
    public QueryFeatures Features { get; init; } = new QueryEngineOptions().Features;

    /// <summary>What applies to a job if neither it nor the global section has a key.</summary>
    public ScrapeSettings Defaults { get; init; } = new();

    /// <summary>True to read <c>storage.tsdb.retention</c>; false to warn that it has no effect.</summary>
    public bool AppliesRetention { get; init; }

    /// <summary>False to read only the main file.</summary>
    public bool ReadsNamedFiles { get; init; } = true;

    /// <summary>The checksum of what the last load has read, even if it failed. It covers names and contents, but not directories.</summary>
    public ulong Checksum => _read.GetCurrentHashAsUInt64();

    /// <exception cref="ConfigurationException">A file is invalid or cannot be read.</exception>
    public LoadedConfig Load()
    {
        (_patterns, _read) = ([], new XxHash64());
        var source = new ConfigSource(files, Path.GetDirectoryName(Path.GetFullPath(path ?? "none"))!) { Environment = Environment, Ignored = Ignored };
        var main = PrometheusConfig.Read(path is null ? YamlValue.Parse("", "") : Parse(path, source), source, Defaults, AppliesRetention);
        (string Pattern, YamlValue Position)[] jobFiles = ReadsNamedFiles ? [.. main.ScrapeConfigFiles] : [];
        (string Pattern, YamlValue Position)[] ruleFiles = ReadsNamedFiles ? [.. main.RuleFiles] : [];
        ScrapeConfig[] jobs = [.. main.Jobs, .. jobFiles.SelectMany(entry => Expand(entry.Pattern)).SelectMany(file => ReadJobs(file, main, source))];
        PrometheusConfig.RejectDuplicates(jobs);
        RuleGroup[] groups = ReadRules([.. ruleFiles.SelectMany(entry => Expand(entry.Pattern))], source);
        return new LoadedConfig(main, jobs, [.. groups.Select(group => group.WithDefaults(main.EvaluationInterval, main.QueryOffset))], source.Warnings)
        {
            MissingRuleFiles = [.. ruleFiles.Where(entry => !Glob.IsPattern(entry.Pattern) && !files.FileExists(entry.Pattern))
                .Select(entry => entry.Position.Describe(files.DirectoryExists(entry.Pattern)
                    ? $"{entry.Pattern} is a directory; name its files with a pattern such as *.yml"
                    : $"{entry.Pattern} does not exist"))],
        };
    }

    /// <summary>Computes the checksum of the same files as they are now, without parsing them.</summary>
    public ulong MeasureChecksum()
    {
        var hash = new XxHash64();
        foreach (string file in _patterns.SelectMany(pattern => Glob.Expand(files, pattern)).Prepend(path).OfType<string>())
        {
            try
            {
                Read(file, hash);
            }
            catch (ConfigurationException)
            {
                // It has left its mark in the checksum, and the reload reports it.
            }
        }

        return hash.GetCurrentHashAsUInt64();
    }

    [GeneratedRegex(@"%\{(?<name>[A-Za-z_][A-Za-z0-9_]*)\}")]
    private static partial Regex Variable();

    private string[] Expand(string pattern)
    {
        _patterns.Add(pattern);
        return Glob.Expand(files, pattern);
    }

    private ScrapeConfig[] ReadJobs(string file, PrometheusConfig main, ConfigSource source) =>
        Parse(file, source).Map(root => main.ReadJobs(root["scrape_configs"], source with { Directory = Path.GetDirectoryName(file)! }));

    // Reports the errors of all files together. A file that two patterns match is loaded once.
    private RuleGroup[] ReadRules(string[] ruleFiles, ConfigSource source)
    {
        (List<RuleGroup> groups, List<string> errors) = ([], []);
        foreach ((string file, string text) in ruleFiles.Select(file => (file, Read(file, _read))).Distinct())
        {
            var reader = new RuleFileReader(file, Features);
            groups.AddRange(reader.ReadFile(text, source.Warnings.Add));
            errors.AddRange(reader.Errors);
        }

        return errors.Count == 0 ? [.. groups] : throw new ConfigurationException(string.Join('\n', errors));
    }

    private YamlValue Parse(string file, ConfigSource source) =>
        YamlValue.Parse(Read(file, _read), file, source.Warnings.Add, ExpandsEnvironment ? ExpandVariables : null);

    private string ExpandVariables(string text) => Variable().Replace(text, match =>
        Environment(match.Groups["name"].Value) ?? throw new FormatException($"the environment variable {match.Groups["name"].Value} is not set"));

    private string Read(string file, XxHash64 hash)
    {
        hash.Append(file == path ? [] : System.Text.Encoding.UTF8.GetBytes(Path.GetFileName(file)));
        return WholeFiles.ReadText(files, file, hash.Append);
    }
}
