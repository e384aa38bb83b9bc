using Tsdb.Model.Files;
using Tsdb.Model.Labels;
using Tsdb.Monitoring.Configuration;
using Tsdb.Monitoring.Discovery;
using Tsdb.Monitoring.Http;
using Tsdb.Monitoring.Notifying;
using Tsdb.Monitoring.Scraping;
using Tsdb.Monitoring.Sources;

namespace Tsdb.Tool.Verbs;

/// <summary>Finds the static and file targets, of jobs and Alertmanagers, that the server could not use after relabeling.</summary>
internal sealed class TargetCheck(IFileSystem files, Action<string> warn)
{
    private const int MaxErrorsPerList = 10;

    private readonly Dictionary<string, string[]> _paths = []; // by pattern, since jobs share files
    private readonly Dictionary<string, IReadOnlyList<TargetGroup>> _groups = []; // by path
    private readonly List<string> _errors = [];

    /// <summary>Returns the invalid files and targets, and warns of the patterns that match no file.</summary>
    public static List<string> FindErrors(LoadedConfig config, IFileSystem files, Action<string> warn)
    {
        var check = new TargetCheck(files, warn);
        foreach (ScrapeConfig job in config.Jobs)
        {
            check.Check($"job {job.Name}", job.Discovery, (group, target) => new ScrapeTarget(job, group, target).Error);
        }

        foreach (AlertmanagerConfig set in config.Main.Alerting.Alertmanagers)
        {
            check.Check("alertmanagers", set.Discovery, (group, target) => set.Resolve(group, target) is (null, false) ? "expected a host and a port" : null);
        }

        return check._errors;
    }

    private void Check(string owner, IReadOnlyList<DiscoveryConfig> discovery, Func<TargetGroup, LabelSet, string?> findError)
    {
        CheckList("static_configs", discovery.OfType<StaticDiscoveryConfig>().SelectMany(listed => listed.Groups));
        foreach (string path in discovery.OfType<FileDiscoveryConfig>().SelectMany(listed => listed.Patterns).SelectMany(Expand).Distinct())
        {
            CheckList(path, Read(path));
        }

        void CheckList(string source, IEnumerable<TargetGroup> groups)
        {
            string[] errors =
            [
                .. from listed in groups
                   from target in listed.Targets
                   let error = findError(listed, target)
                   where error is not null
                   select $"{source}: the target {UrlSecrets.Hide(target[TargetGroup.Address])} of {owner} is invalid: {error}",
            ];
            _errors.AddRange(errors.Take(MaxErrorsPerList));
            if (errors.Length > MaxErrorsPerList)
            {
                _errors.Add($"{source}: {errors.Length - MaxErrorsPerList} more targets of {owner} are invalid");
            }
        }
    }

    private string[] Expand(string pattern)
    {
        if (!_paths.TryGetValue(pattern, out string[]? paths))
        {
            paths = _paths[pattern] = Glob.Expand(files, pattern);
            if (paths.Length == 0)
            {
                warn($"no target file matches {pattern}");
            }
        }

        return paths;
    }

    private IReadOnlyList<TargetGroup> Read(string path)
    {
        try
        {
            return _groups.TryGetValue(path, out IReadOnlyList<TargetGroup>? groups) ? groups : _groups[path] = FileDiscoveryConfig.ReadFile(files, path);
        }
        catch (IOException error)
        {
            _errors.Add(error.Message);
            return _groups[path] = [];
        }
    }
}
