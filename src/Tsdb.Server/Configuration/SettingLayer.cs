using System.Collections;
using Tsdb.Embedded.Configuration;

namespace Tsdb.Server.Configuration;

/// <summary>The settings from one source, by key. A later layer's values replace an earlier layer's; lists are not merged.</summary>
internal sealed class SettingLayer
{
    private const string VariablePrefix = "TSDB_";

    private readonly Dictionary<string, (List<string> Values, string Origin)> _values = new(StringComparer.OrdinalIgnoreCase);

    private SettingLayer()
    {
    }

    /// <summary>The keys, relative to the section.</summary>
    public IEnumerable<string> Keys => _values.Keys;

    /// <summary>Warnings about names that resemble a setting. They are not rejected because they may belong to another program.</summary>
    public IReadOnlyList<string> Warnings { get; private init; } = [];

    /// <summary>The settings of a JSON file.</summary>
    public static SettingLayer OfFile(SettingFile file)
    {
        var layer = new SettingLayer();
        foreach ((string key, IReadOnlyList<string> values) in file.Values)
        {
            layer.Add(key, values, $"in {file.Path}, {Setting.Section}:{key}");
        }

        return layer;
    }

    /// <summary>Reads environment variables: <c>TSDB__Section__Key</c>, and <c>TSDB_SECTION_KEY</c> if it is unambiguous.</summary>
    /// <remarks>
    /// Other programs, such as Kubernetes, also set variables that start with <c>TSDB_</c>, so only the double-underscore prefix is reserved.
    /// </remarks>
    public static SettingLayer OfEnvironment(IDictionary variables)
    {
        (string Name, string Value)[] ours = [.. variables.Cast<DictionaryEntry>()
            .Select(entry => (Name: (string)entry.Key, Value: Unquote((string?)entry.Value ?? "")))
            .Where(variable => variable.Name.StartsWith(VariablePrefix, StringComparison.OrdinalIgnoreCase))
            .OrderBy(variable => variable.Name, ConfigurationKeyComparer.Instance)];
        ILookup<bool, (string Name, string Value)> byForm = ours.ToLookup(variable => variable.Name.AsSpan(VariablePrefix.Length).StartsWith('_'));
        (string Name, string Value)[] unknown = [.. byForm[false].Where(variable => SettingNames.Find(WithoutIndex(AfterPrefix(variable.Name))) is null)];
        var layer = new SettingLayer
        {
            Warnings = [.. unknown.Where(variable => SettingNames.ResemblesSetting(AfterPrefix(variable.Name))).Select(variable =>
                $"The environment variable {variable.Name} is not a setting and is ignored. " +
                $"{SettingNames.Suggestion(variable.Name, setting => setting.Variable)}")],
        };
        foreach ((string name, string value) in byForm[true])
        {
            layer.Add(AfterPrefix(name).Replace("__", ":", StringComparison.Ordinal), [value], $"in the environment variable {name}");
        }

        string[] given = [.. layer.Keys];
        foreach ((string name, string value) in byForm[false].Except(unknown).Where(variable => !given.Contains(KeyOf(AfterPrefix(variable.Name)))))
        {
            layer.Add(AfterPrefix(name), [value], $"in the environment variable {name}");
        }

        return layer;
    }

    /// <summary>The settings of the command line.</summary>
    public static SettingLayer OfOptions(IEnumerable<(Setting Setting, IReadOnlyList<string> Values)> options)
    {
        var layer = new SettingLayer();
        foreach ((Setting setting, IReadOnlyList<string> values) in options)
        {
            layer.Add(setting.Key, values, "on the command line");
        }

        return layer;
    }

    /// <summary>The cluster-wide settings.</summary>
    public static SettingLayer OfCluster(IEnumerable<(string Key, IReadOnlyList<string> Values)> settings) => Of(settings, "in the cluster");

    /// <summary>Settings by any spelling of their names, from a source that <paramref name="origin"/> describes.</summary>
    public static SettingLayer Of(IEnumerable<(string Key, IReadOnlyList<string> Values)> settings, string origin)
    {
        var layer = new SettingLayer();
        foreach ((string key, IReadOnlyList<string> values) in settings)
        {
            layer.Add(key, values, origin);
        }

        return layer;
    }

    /// <summary>Describes the source of a key for messages: "in appsettings.json".</summary>
    public string Origin(string key) => _values[key].Origin;

    /// <summary>Gets the values of a key; false if this layer does not set it.</summary>
    public bool TryGet(string key, out IReadOnlyList<string> values)
    {
        bool found = _values.TryGetValue(key, out (List<string> Values, string Origin) given);
        values = found ? given.Values : [];
        return found;
    }

    private void Add(string name, IReadOnlyList<string> values, string origin)
    {
        string key = KeyOf(name);
        if (_values.TryGetValue(key, out (List<string> Values, string Origin) given))
        {
            given.Values.AddRange(values);
        }
        else
        {
            _values.Add(key, ([.. values], origin));
        }
    }

    // An unknown name is kept as is and rejected later.
    private static string KeyOf(string name) => SettingNames.Find(WithoutIndex(name))?.Key ?? WithoutIndex(name);

    private static string AfterPrefix(string variable) => variable[VariablePrefix.Length..].TrimStart('_');

    // A list's items are Key:0, Key:1, and KEY_0 in the environment.
    private static string WithoutIndex(string name)
    {
        string start = name.TrimEnd([.. "0123456789"]);
        return start.Length < name.Length && start.Length > 1 && start[^1] is ':' or '_' ? start[..^1] : name;
    }

    // Env files may leave quotes in a value, and a carriage return if saved on Windows.
    private static string Unquote(string value)
    {
        string text = value.TrimEnd('\r');
        return text.Length >= 2 && text[0] == '"' && text[^1] == '"' ? text[1..^1] : text;
    }
}
