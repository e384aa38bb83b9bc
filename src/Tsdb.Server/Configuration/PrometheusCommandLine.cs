using Tsdb.Embedded.Configuration;
using Tsdb.Model.Time;
using Tsdb.Storage.StateFiles.Formats;

namespace Tsdb.Server.Configuration;

/// <summary>Translates the flags of Prometheus on a command line into settings, by the table <see cref="PrometheusFlags"/>. Used by one thread.</summary>
internal sealed class PrometheusCommandLine
{
    private const int Port = 9090;
    private const string DefaultFile = "prometheus.yml";
    private const string DefaultOrigin = "the default of Prometheus";

    private readonly List<(PrometheusFlag Flag, string Value)> _given = [];
    private readonly List<string> _others = [];
    private readonly Dictionary<Setting, (List<string> Values, string Source)> _settings = [];
    private readonly List<string> _notes = [];
    private readonly List<(string Source, AccessRights Rights)> _grants = [];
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
                TakeUnknown(argument, rest);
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

    public LogLevel? LogLevel { get; set; }

    public bool LogsJson { get; set; }

    /// <summary>True if the web configuration has TLS, so that the server must not listen without it.</summary>
    public bool RequiresTls => Web?.Tls is not null;

    /// <summary>The web configuration; null if there is none.</summary>
    public PrometheusWebConfig? Web { get; set; }

    private bool HasUsers => Web?.Users.Count > 0;

    private AccessRights Granted => _grants.Aggregate(AccessRights.Read, (all, grant) => all | grant.Rights);

    /// <summary>Reads all settings. Prometheus' defaults have the lowest precedence, and its flags yield only to the server's own.</summary>
    /// <param name="layers">The other sources; the last is the server's own command line.</param>
    /// <param name="program">How the server was called.</param>
    /// <exception cref="SettingException">A flag is rejected, or a setting is invalid.</exception>
    public ServerOptions Read(IReadOnlyList<SettingLayer> layers, ProgramName program)
    {
        foreach (PrometheusFlag flag in PrometheusFlags.All.Union(_given.Select(given => given.Flag)))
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

        // The log flags also suit a server that has no configuration of Prometheus.
        var own = new SettingReader(layers);
        bool hasConfig = own.Get(MonitoringSettings.Config) is not null;
        bool replacesPrometheus = program.IsPrometheus || _given.Any(given => !given.Flag.Name.StartsWith("log.", StringComparison.Ordinal))
            || (_given.Count > 0 && (own.IsSet(MonitoringSettings.Config) || File.Exists(DefaultFile)));
        ServerOptions options = replacesPrometheus ? ReadAsPrometheus(layers, own, program.IsDebian)
            : hasConfig ? PrometheusFile.Apply(ServerOptions.Read(layers))
            : ServerOptions.Read(layers);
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

    /// <summary>Records that the current flag opens an API of Prometheus to its clients.</summary>
    public void Grant(AccessRights rights) => _grants.Add((_source, rights));

    private void TakeUnknown(string argument, Queue<string> rest)
    {
        string[] parts = argument.Split('=', 2);
        int dashes = parts[0].StartsWith("--no-", StringComparison.Ordinal) ? "--no-".Length : "--".Length;
        if (!argument.StartsWith("--", StringComparison.Ordinal) || PrometheusFlags.Newer(parts[0][dashes..]) is not { } newer)
        {
            _others.Add(argument);
            return;
        }

        // Neither program has positional arguments, so a word that follows is the flag's value.
        _given.Add((newer, parts is [_, var attached] ? attached : rest.TryPeek(out string? next) && !next.StartsWith('-') ? rest.Dequeue() : ""));
    }

    private ServerOptions ReadAsPrometheus(IReadOnlyList<SettingLayer> layers, SettingReader own, bool isDebian)
    {
        bool isOpen = !HasUsers && own.Get(MonitoringSettings.OpenAccess) && !own.IsSet(AccessSettings.Anonymous) && !own.IsSet(Settings.AllowAnonymous)
            && !own.IsSet(AccessSettings.StaticTokens) && !own.IsSet(ProviderSettings.Authority);
        string anonymous = HasUsers ? "none" : !isOpen ? "auto" : Granted.HasFlag(AccessRights.Write) ? "write" : "read";
        _notes.AddRange(
            from grant in _grants
            where !HasUsers && !(isOpen && grant.Rights == AccessRights.Write)
            select $"{grant.Source} is ignored: the API is always served, to callers with the permission for it");
        _notes.AddRange(
            from entry in _settings
            where layers[^1].TryGet(entry.Key.Key, out _)
            select $"{entry.Value.Source} is ignored: {entry.Key.Option} takes precedence");
        IEnumerable<SettingLayer> flags = _settings.Select(entry => SettingLayer.Of([(entry.Key.Key, entry.Value.Values)], $"from {entry.Value.Source}"));
        ServerOptions options = PrometheusFile.Apply(
            ServerOptions.Read([Defaults(isDebian, anonymous), .. layers.SkipLast(1), .. BothPorts(own), .. flags, layers[^1]]));
        RequireWebConfig(options);
        if (options.Storage is { Retention: null, RetentionBytes: null } && !new SettingReader(options.Layers).IsSet(StorageSettings.Retention))
        {
            _notes.Add("No retention is set, so samples are kept forever, whereas Prometheus deletes them after 15d. Set --storage.tsdb.retention.time");
        }

        return options with { Web = Web, UserRights = Granted };
    }

    private SettingLayer Defaults(bool isDebian, string anonymous) => SettingLayer.Of(
        [
            (MonitoringSettings.Config.Key, [isDebian ? $"/etc/prometheus/{DefaultFile}" : DefaultFile]),
            (StorageSettings.DataDirectory.Key, [isDebian ? "/var/lib/prometheus/metrics2" : "data"]),
            (Settings.Listen.Key, [PrometheusFlags.ListenUrl(this, $":{Port}")]),
            (OtlpSettings.Listen.Key, ["none"]), // a collector on the same host may own these ports
            (MonitoringSettings.ApplyRetention.Key, ["true"]),
            (AccessSettings.Anonymous.Key, [anonymous]),
        ],
        DefaultOrigin);

    // The image's variables set the server's own port, on which its users rely, while a deployment of Prometheus probes 9090.
    private IEnumerable<SettingLayer> BothPorts(SettingReader own)
    {
        if (own.Get(MonitoringSettings.AlsoListen) && own.IsSet(Settings.Listen) && own.GetAll(Settings.Listen) is [var address]
            && address.Port == Settings.Listen.Default.Port)
        {
            bool isHttps = RequiresTls || address.IsHttps;
            yield return SettingLayer.Of([(Settings.Listen.Key, [address.UrlAt(Port, isHttps), address.UrlAt(address.Port, isHttps)])], DefaultOrigin);
        }
    }

    // Other sources may have overridden what the web configuration asks for.
    private void RequireWebConfig(ServerOptions options)
    {
        if (RequiresTls && options.Listen.FirstOrDefault(address => !address.IsHttps) is { } plain)
        {
            throw new SettingException($"--web.config.file asks for TLS, but {Settings.Listen.Key} is {plain.Text}. Use https://.");
        }

        if (HasUsers && options.Anonymous != AccessRights.None)
        {
            throw new SettingException(
                $"{Web!.UsersPosition}every client needs a password, but {AccessSettings.Anonymous.Key} ({AccessSettings.Anonymous.Option}) " +
                "allows requests without one. Remove that setting.");
        }
    }
}
