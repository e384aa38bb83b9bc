using Tsdb.Embedded.Configuration;
using Tsdb.Model.Time;
using Tsdb.Storage.StateFiles.Formats;

namespace Tsdb.Server.Configuration;

/// <summary>Translates the flags of Prometheus on a command line into settings, by the table <see cref="PrometheusFlags"/>. Used by one thread.</summary>
internal sealed class PrometheusCommandLine
{
    private readonly List<(PrometheusFlag Flag, string Value)> _given = [];
    private readonly List<string> _others = [];
    private readonly Dictionary<Setting, (List<string> Values, string Source)> _settings = [];
    private readonly List<string> _notes = [];
    private string _source = ""; // the flag that is being applied

    /// <summary>Separates the flags of Prometheus from the other arguments.</summary>
    /// <exception cref="SettingException">A flag lacks its value, or is repeated.</exception>
    public PrometheusCommandLine(IEnumerable<string> arguments)
    {
        for (var rest = new Queue<string>(arguments); rest.TryDequeue(out string? argument);)
        {
            string[] parts = argument.Split('=', 2);
            if (PrometheusFlags.All.FirstOrDefault(flag => parts[0] == $"--{flag.Name}" || (flag.IsSwitch && argument == $"--no-{flag.Name}")) is not { } known)
            {
                _others.Add(argument);
                continue;
            }

            string value = parts is [_, var attached] ? attached
                : known.IsSwitch ? argument == $"--{known.Name}" ? "true" : "false"
                : rest.TryDequeue(out string? next) && !next.StartsWith("--", StringComparison.Ordinal) ? next
                : throw new SettingException($"--{known.Name} needs a value.");
            _given.Add(known.IsSwitch && value is not ("true" or "false") ? throw new SettingException($"--{known.Name} takes no value.")
                : !known.IsRepeatable && _given.Any(other => other.Flag == known) ? throw new SettingException($"--{known.Name} cannot be repeated.")
                : (known, value));
        }
    }

    /// <summary>The arguments that are not flags of Prometheus.</summary>
    public IReadOnlyList<string> Others => _others;

    public bool HasFlags => _given.Count > 0;

    public LogLevel? LogLevel { get; set; }

    public bool LogsJson { get; set; }

    /// <summary>True if the web configuration has TLS, so that the server must not listen without it.</summary>
    public bool RequiresTls { get; set; }

    /// <summary>The position of the web configuration's users, if the server must not serve anonymous requests; otherwise null.</summary>
    public string? RequiredUsers { get; set; }

    /// <summary>Reads all settings. Prometheus' defaults have the lowest precedence, and its flags yield only to the server's own.</summary>
    /// <param name="layers">The other sources; the last is the server's own command line.</param>
    /// <param name="isDebian">True for the default paths of Debian's build.</param>
    /// <exception cref="SettingException">A flag is rejected, or a setting is invalid.</exception>
    public ServerOptions Read(IReadOnlyList<SettingLayer> layers, bool isDebian)
    {
        foreach (PrometheusFlag flag in PrometheusFlags.All)
        {
            foreach ((_, string value) in _given.Where(given => given.Flag == flag))
            {
                _source = $"--no-{flag.Name}";
                if (flag.IsSwitch && value == "false")
                {
                    Note("has no effect");
                    continue;
                }

                Apply($"--{flag.Name}", flag, value);
            }
        }

        _notes.AddRange(
            from entry in _settings
            where layers[^1].TryGet(entry.Key.Key, out _)
            select $"{entry.Value.Source} is ignored: {entry.Key.Option} takes precedence");
        IEnumerable<SettingLayer> flags = _settings.Select(entry => SettingLayer.Of([(entry.Key.Key, entry.Value.Values)], $"from {entry.Value.Source}"));
        ServerOptions options = PrometheusFile.Apply(ServerOptions.Read([Defaults(isDebian), .. layers.SkipLast(1), .. flags, layers[^1]]));
        RequireWebConfig(options);
        if (options.Storage is { Retention: null, RetentionBytes: null } && !new SettingReader(options.Layers).IsSet(StorageSettings.Retention))
        {
            _notes.Add("No retention is set, so samples are kept forever, whereas Prometheus deletes them after 15d. Set --storage.tsdb.retention.time");
        }

        return options with { LogLevel = LogLevel, LogsJson = LogsJson, Notes = [.. _notes.Distinct()] };
    }

    /// <summary>Applies a flag or a feature, which messages call <paramref name="source"/>.</summary>
    public void Apply(string source, PrometheusFlag flag, string value)
    {
        try
        {
            _source = source;
            flag.Apply(this, value);
        }
        catch (FormatException error)
        {
            throw new SettingException($"{source}: {error.Message}.");
        }
    }

    public bool Has(Setting setting) => _settings.ContainsKey(setting);

    public void Set(Setting setting, string value) => _settings[setting] = ([value], _source);

    /// <summary>Adds a value to a repeatable setting.</summary>
    public void Add(Setting setting, string value) => _settings[setting] = ([.. _settings.GetValueOrDefault(setting).Values ?? [], value], _source);

    /// <summary>Sets the limits that are not 0.</summary>
    public void SetRetention(TimeSpan time, long bytes)
    {
        foreach ((Setting setting, string value) in PrometheusFile.RetentionOf(time, bytes))
        {
            Set(setting, value);
        }

        if (time > TimeSpan.Zero && time < StorageSettings.MinRetention)
        {
            Note($"is raised to the minimum of {PrometheusDuration.Format(StorageSettings.MinRetention)}");
        }
    }

    /// <summary>Logs a sentence whose subject is the current flag.</summary>
    public void Note(string predicate) => _notes.Add($"{_source} {predicate}");

    private SettingLayer Defaults(bool isDebian) => SettingLayer.Of(
        [
            (MonitoringSettings.Config.Key, [isDebian ? "/etc/prometheus/prometheus.yml" : "prometheus.yml"]),
            (StorageSettings.DataDirectory.Key, [isDebian ? "/var/lib/prometheus/metrics2" : "data"]),
            (Settings.Listen.Key, [PrometheusFlags.ListenUrl(this, ":9090")]),
            (OtlpSettings.Listen.Key, ["none"]), // a collector on the same host may own these ports
            (MonitoringSettings.ApplyRetention.Key, ["true"]),
        ],
        "the default of Prometheus");

    // Other sources may have overridden what the web configuration asks for.
    private void RequireWebConfig(ServerOptions options)
    {
        if (RequiresTls && options.Listen.FirstOrDefault(address => !address.IsHttps) is { } plain)
        {
            throw new SettingException($"--web.config.file asks for TLS, but {Settings.Listen.Key} is {plain.Text}. Use https://.");
        }

        if (RequiredUsers is not null && options.Anonymous != AccessRights.None)
        {
            throw new SettingException(
                $"{RequiredUsers} Give the clients access tokens, which they can send as passwords, and require them with " +
                $"{AccessSettings.Anonymous.Option} none or {AccessSettings.Anonymous.Variable}=none.");
        }
    }
}
