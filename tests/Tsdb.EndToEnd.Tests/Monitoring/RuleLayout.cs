using System.Text.Json;

namespace Tsdb.EndToEnd.Tests.Monitoring;

/// <summary>A Prometheus configuration that changes at random, and the alerts that it must give.</summary>
/// <param name="random">Chooses the changes.</param>
/// <param name="targets">Serves the targets.</param>
internal sealed class RuleLayout(Random random, MockTargets targets)
{
    private static readonly Dictionary<string, string> Options = new()
    {
        ["Quick"] = "for: 0s",
        ["Slow"] = "for: 2s, labels: {severity: page}",
        ["Kept"] = "keep_firing_for: 2s, annotations: {text: '{{ $value }}'}",
    };

    private readonly List<(string File, string Group, string Alert)> _rules = [("a", "g", "Quick"), ("a", "g", "Slow"), ("b", "h", "Kept")];
    private readonly HashSet<string> _targets = ["x", "y"];
    private readonly HashSet<string> _fullDisks = ["0"];

    public int TargetCount => _targets.Count;

    /// <summary>The firing alerts, once for each rule that has them.</summary>
    public IEnumerable<string> Expected =>
        (from rule in _rules from target in _targets from disk in _fullDisks select $"{rule.Alert}/{target}/{disk}").Order(StringComparer.Ordinal);

    /// <summary>Changes the rule files, and says how.</summary>
    public string ChangeRules()
    {
        int index = random.Next(_rules.Count);
        (string File, string Group, string Alert) rule = _rules[index];
        (string file, string group) = (Pick("a", "b", "c", "d"), Pick("g", "h"));
        switch (random.Next(_rules.Count > 1 ? 4 : 3))
        {
            case 0:
                _rules[index] = (file, group, rule.Alert);
                return $"move {rule} to {file};{group}";
            case 1:
                for (int i = 0; i < _rules.Count; i++)
                {
                    _rules[i] = _rules[i].File == rule.File ? _rules[i] with { File = file } : _rules[i];
                }

                return $"rename {rule.File} to {file}";
            case 2:
                _rules.Add((file, group, Pick([.. Options.Keys])));
                return $"add {_rules[^1]}";
            default:
                _rules.RemoveAt(index);
                return $"remove {rule}";
        }
    }

    /// <summary>Adds or removes a target, or changes what the targets expose.</summary>
    public string ChangeTargets()
    {
        (HashSet<string> set, string item) = random.Next(2) == 0 ? (_targets, Pick("x", "y", "z")) : (_fullDisks, Pick("0", "1"));
        return $"{(set.Remove(item) || !set.Add(item) ? "without" : "with")} {item}";
    }

    /// <summary>Writes the files, and returns the path of the main one.</summary>
    public string Write(string directory, params string[] alertmanagers)
    {
        string rules = Directory.CreateDirectory(Path.Combine(directory, "rules")).FullName;
        Array.ForEach(Directory.GetFiles(rules), File.Delete);
        foreach (IGrouping<string, (string, string Group, string Alert)> file in _rules.GroupBy(rule => rule.File))
        {
            IEnumerable<string> groups = file.GroupBy(rule => rule.Group, rule => $"{{alert: {rule.Alert}, expr: full > 0, {Options[rule.Alert]}}}")
                .Select(group => $"{{name: {group.Key}, rules: [{string.Join(", ", group)}]}}");
            File.WriteAllText(Path.Combine(rules, $"{file.Key}.yml"), $"groups: [{string.Join(", ", groups)}]");
        }

        targets.Body = string.Concat("01".Select(disk => $"full{{disk=\"{disk}\"}} {(_fullDisks.Contains($"{disk}") ? 1 : 0)}\n"));
        File.WriteAllText(
            Path.Combine(directory, "new"),
            JsonSerializer.Serialize(_targets.Select(name => new { targets = new[] { targets.Address }, labels = new { instance = name } })));
        File.Move(Path.Combine(directory, "new"), Path.Combine(directory, "targets.json"), overwrite: true);
        string path = Path.Combine(directory, "prometheus.yml");
        File.WriteAllText(path, $$"""
            global: {scrape_interval: 2s, evaluation_interval: 1s, external_labels: {server: "${SERVER}"} }
            rule_files: [rules/*.yml]
            alerting: {alertmanagers: [{static_configs: [{targets: {{JsonSerializer.Serialize(alertmanagers)}} }]}]}
            scrape_configs: [{job_name: disks, file_sd_configs: [{files: [targets.json]}]}]
            """);
        return path;
    }

    private string Pick(params string[] items) => items[random.Next(items.Length)];
}
