using System.Collections;
using System.Diagnostics;
using System.Text.RegularExpressions;
using Microsoft.Extensions.Logging;
using Tsdb.Server.Configuration;
using Tsdb.Storage.StateFiles.Formats;
using Tsdb.Testing.Files;
using Tsdb.Testing.Logging;
using Tsdb.Testing.Processes;

namespace Tsdb.Server.Tests.Configuration;

public sealed partial class PrometheusCommandLineTests
{
    private const string Retention = "storage: {tsdb: {retention: {time: 40d, size: 2GB}, out_of_order_time_window: 1h}}";
    private const string Users = "basic_auth_users: {a: $2y$04$aaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaa}";
    private const string Tls = "tls_server_config: {cert_file: a.crt, key_file: a.key";

    [Test]
    public async Task FlagsOfTheHelmChart_AreMappedOrLogged()
    {
        (ServerOptions? options, _) = await RunAsync(
            "--storage.tsdb.retention.time=15d --storage.tsdb.path /data --web.console.libraries=/etc/prometheus/console_libraries --web.enable-lifecycle " +
            "--web.console.templates=/etc/prometheus/consoles --no-storage.tsdb.wal-compression --query.max-samples=5e6 --query.timeout=1m --log.level=warn " +
            "--enable-feature=native-histograms,future --enable-feature auto-reload-config --config.auto-reload-interval=5s --log.format=json " +
            "--storage.tsdb.retention.size=1GB512MB --enable-feature=created-timestamp-zero-ingestion");

        Assert.Multiple(() =>
        {
            Assert.That(options!.DataDirectory, Is.EqualTo("/data"));
            Assert.That(options.Listen.Select(address => (address.Port, address.IsLoopback)), Is.EqualTo(new[] { (9090, false) }));
            Assert.That((options.Storage.Retention, options.Storage.RetentionBytes), Is.EqualTo((TimeSpan.FromDays(15), 1536L << 20)));
            Assert.That((options.Query.Engine.MaxSamplesPerQuery, options.Query.Engine.Timeout), Is.EqualTo((5_000_000, TimeSpan.FromMinutes(1))));
            Assert.That((options.LogLevel, options.LogsJson), Is.EqualTo((LogLevel.Warning, true)));
            Assert.That(options.Monitoring is { AllowsLocalReload: true, ScrapesNativeHistograms: true, ReloadInterval.TotalSeconds: 5 });
            Assert.That(options is { Monitoring.KeepsStartTimes: true, Otlp.Translation.KeepStartTimes: true });
            Assert.That(options.Notes.Select(note => note.Split(' ')[0]), Is.EquivalentTo(
                ["--web.console.libraries", "--web.console.templates", "--no-storage.tsdb.wal-compression", "--enable-feature=future"]));
        });
    }

    [TestCase("--web.external-url=https://example.org/prom/", "/prom", "https://example.org/prom/")]
    [TestCase("--web.route-prefix=/ --web.external-url=https://u:p@example.org/prom", "", "https://example.org/prom")]
    [TestCase("--web.external-url=/prom/", "/prom", null)]
    [TestCase("--web.external-url= --web.route-prefix=prom", "/prom", null)]
    [TestCase("--web.external-url=http://example.org:9090 --web.route-prefix=", "", "http://example.org:9090/")]
    public async Task RoutePrefix_DefaultsToThePathOfTheExternalUrl(string flags, string prefix, string? url)
    {
        (ServerOptions? options, _) = await RunAsync(flags);
        Assert.That((options!.Http.PathPrefix, options.Monitoring.ExternalUrl?.AbsoluteUri), Is.EqualTo((prefix, url)));
    }

    [TestCase(@"https://grafana\.example", "https://grafana.example")]
    [TestCase(".*", "*")]
    [TestCase(@"https?://(a|b)\.example", "none")]
    public async Task CorsOrigin_IsNeverWidened(string pattern, string origin) =>
        Assert.That((await RunAsync($"--web.cors.origin={pattern}")).Options!.Http.AllowedOrigin, Is.EqualTo(origin));

    [TestCase("", "", null, null)]
    [TestCase("--storage.tsdb.retention.time=0s --storage.tsdb.retention.size=0", "", null, null)]
    [TestCase("--storage.tsdb.retention=30m", "", 1, null)]
    [TestCase("", Retention, 960, 2L << 30)]
    [TestCase("--storage.tsdb.retention.time=1d --storage.tsdb.retention.size=1GB", "storage: {tsdb: {retention: {time: 2d}}}", 48, 1L << 30)]
    [TestCase("--storage-retention 3d", Retention, 72, 2L << 30)]
    public async Task Retention_AppliesOnlyIfItIsWritten(string flags, string config, int? hours, long? bytes)
    {
        (ServerOptions? options, _) = await RunAsync(flags, config);
        Assert.That(((int?)options!.Storage.Retention?.TotalHours, options.Storage.RetentionBytes), Is.EqualTo((hours, bytes)));
        Assert.That(options.Notes.Any(note => note.Contains("15d", StringComparison.Ordinal)), Is.EqualTo(hours is null));
    }

    [Test]
    public async Task RetentionInTheFile_WithoutFlagsOfPrometheus_OnlyWarns()
    {
        using var directory = new TemporaryDirectory();
        await File.WriteAllTextAsync(directory["p.yml"], Retention);
        (ServerOptions? options, _) = await RunAsync(new CommandLine(new Hashtable()), ["--prometheus-config", directory["p.yml"]]);

        Assert.That(options!.Storage is { Retention: null, RetentionBytes: null });
        using var log = new ListLoggerFactory();
        await using RunningServer server = await RunningServer.StartLoggedAsync(log, ("Prometheus:Config", directory["p.yml"]));
        Assert.That(log.Logger.Messages.Select(entry => entry.Message), Has.One.Contains("storage: has no effect"));
    }

    [TestCase("--agent", "no agent mode")]
    [TestCase("--enable-feature=exemplar-storage,agent", "--enable-feature=agent: there is no agent mode")]
    [TestCase("--query.timeout", "--query.timeout needs a value")]
    [TestCase("--query.timeout=1m --query.timeout=2m", "cannot be repeated")]
    [TestCase("--query.timeout=soon", "(from --query.timeout)")]
    [TestCase("--web.enable-lifecycle=maybe", "takes no value")]
    [TestCase("--storage.tsdb.retention.size=512", "--storage.tsdb.retention.size: expected a size")]
    [TestCase("--storage.tsdb.retention.time=15", "--storage.tsdb.retention.time: expected a duration")]
    [TestCase("--web.listen-address=9090", "expected HOST:PORT")]
    [TestCase("--storage.tsdb.pth=x", "Unknown option --storage.tsdb.pth. Did you mean --storage.tsdb.path?")]
    [TestCase("--storage.tsdb.retention-time=1d", "Did you mean --storage.tsdb.retention.time?")]
    [TestCase("--web.config=web.yml", "Did you mean --web.config.file?")]
    [TestCase("--strage.tsdb.future=1", "Unknown option")]
    [TestCase("--storage.local.path=x", "Unknown option")]
    [TestCase("--web.tls-cert=x", "Unknown option")]
    [TestCase("--query-delayed-name-removal --query-start-timestamps", "Unknown option --query-start-timestamps.")]
    [TestCase("--rules-api --query-warm-up true", "Unknown option --query-warm-up.")]
    [TestCase("--rules-api --storage.tsdb.pth=x", "Did you mean --storage.tsdb.path?")]
    [TestCase("--query.log-file=x", "--query-log-file")]
    [TestCase("--allow-anonymous false", "TSDB__AllowAnonymous=true")]
    [TestCase("--alertmanager-url http://user:hunter2@host/?key=hunter2", "\"http://user:xxxxx@host/?key=xxxxx\"")]
    public async Task InvalidFlag_IsRejectedByName(string flags, string message)
    {
        (ServerOptions? options, string errors) = await RunAsync(flags);
        Assert.That(options, Is.Null);
        Assert.That(errors, Does.Contain(message));
    }

    [TestCase("", "", false, false)]
    [TestCase("http_server_config: {http2: false}\nbasic_auth_users: {}", "", false, false)]
    [TestCase(Tls + "}", "--web.listen-address=127.0.0.1:1 --web.listen-address=[::1]:2", true, false)]
    [TestCase(Tls + ", client_auth_type: RequireAndVerifyClientCert, client_ca_file: ca.crt}", "", true, true)]
    [TestCase(Users, "--anonymous none", false, false)]
    public async Task WebConfig_IsHonored(string web, string flags, bool isHttps, bool isMutual)
    {
        (ServerOptions? options, _) = await RunAsync(flags, web: web);
        Assert.That(options!.Listen.Select(address => address.IsHttps), Is.All.EqualTo(isHttps));
        Assert.That((Path.IsPathRooted(options.Tls.Key), options.Tls.ClientAuthority.Length > 0), Is.EqualTo((isHttps, isMutual)));
    }

    [TestCase("basic_auth_users: {a: hash}", "", "web.yml:1: basic_auth_users.a: expected a bcrypt hash")]
    [TestCase(Users, "--anonymous read", "web.yml:1: basic_auth_users")]
    [TestCase("basic_auth_user: {a: hash}", "", "unknown key")]
    [TestCase(Tls + "}", "--listen http://127.0.0.1:1", "asks for TLS")]
    [TestCase("tls_server_config: {key_file: a.key}", "", "cert_file: is required")]
    [TestCase(Tls + ", client_auth_type: RequireAnyClientCert}", "", "client_auth_type")]
    [TestCase(Tls + ", client_ca_file: ca.crt}", "", "client_auth_type")]
    [TestCase(Tls + ", client_allowed_sans: [a]}", "", "client_allowed_sans")]
    [TestCase(Tls + ", min_version: TLS13}", "", "min_version")]
    public async Task WebConfig_WhoseProtectionWouldBeLost_IsRejected(string web, string flags, string message)
    {
        (ServerOptions? options, string errors) = await RunAsync(flags, web: web);
        Assert.That(options, Is.Null);
        Assert.That(errors, Does.Contain(message));
    }

    [TestCase("--web.search.max-limit=500", "--web.search.max-limit")]
    [TestCase("--storage.tsdb.retention.percentage 80", "--storage.tsdb.retention.percentage")]
    [TestCase("--no-scrape.future-switch", "--scrape.future-switch")]
    public async Task FlagOfANewerRelease_IsIgnoredWithANote(string flags, string name)
    {
        (ServerOptions? options, _) = await RunAsync($"{flags} --storage.tsdb.retention.time=1d");
        Assert.That(options!.Notes, Is.EqualTo([$"{name} is ignored: the server does not know this flag"]));
    }

    [Test]
    public async Task LogFlags_WithoutAConfigurationFile_ChangeOnlyTheLog()
    {
        (ServerOptions? options, _) = await RunAsync(new CommandLine(new Hashtable()), ["--log.format=json", "--log.level", "warn"]);
        Assert.That(options is { LogsJson: true, LogLevel: LogLevel.Warning, Monitoring.ConfigPath: null, Listen: [{ Port: 9201 }], Otlp.Listen: not null });
    }

    [TestCase("", "", "http://[::]:9090 http://[::]:9201")]
    [TestCase("", Tls + "}", "https://[::]:9090 https://[::]:9201")]
    [TestCase("--web.listen-address=127.0.0.1:9091", "", "http://127.0.0.1:9091")]
    [TestCase("--listen http://localhost:9201", "", "http://localhost:9201")]
    public async Task Image_WithFlagsOfPrometheus_AddsItsPortByDefault(string flags, string web, string addresses)
    {
        (ServerOptions? options, _) = await RunAsync($"{flags} --anonymous none", web: web, variables: VariablesOf("Containerfile"));
        Assert.That((string.Join(' ', options!.Listen.Select(address => address.Text)), options.DataDirectory), Is.EqualTo((addresses, "/data")));
    }

    [Test]
    public async Task Image_WithItsOwnFlags_KeepsItsPort()
    {
        (ServerOptions? options, _) = await RunAsync(new CommandLine(VariablesOf("Containerfile")), ["--anonymous", "none", "--log.format=json"]);
        Assert.That(options is { Listen: [{ Port: 9201 }], DataDirectory: "/data", Otlp.Listen.Port: 4317 });
    }

    [TestCase("--web.enable-admin-api", "", "read")]
    [TestCase("--web.enable-remote-write-receiver", "", "read,write")]
    [TestCase("--web.enable-otlp-receiver --anonymous none", "", null)]
    [TestCase("--web.enable-remote-write-receiver", Users, null)]
    [TestCase("--oidc-authority https://login.example/", "", null)]
    public async Task PrometheusImage_IsNoMoreOpenThanPrometheus(string flags, string web, string? anonymous)
    {
        (ServerOptions? options, _) = await RunAsync(flags, web: web, variables: VariablesOf("Containerfile.prometheus"));
        Assert.That(options!.Anonymous is { } rights and not AccessRights.None ? AccessRightsText.Of(rights) : null, Is.EqualTo(anonymous));
        Assert.That(options is { Listen: [{ Port: 9090 }], Otlp.Listen: null });
    }

    [TestCase(false, "data")]
    [TestCase(true, "/var/lib/prometheus/metrics2")]
    public async Task NoFlags_InThePlaceOfPrometheus_UsesItsDefaults(bool isDebian, string dataDirectory)
    {
        using var directory = new TemporaryDirectory();
        await File.WriteAllTextAsync(directory["p.yml"], "");
        var variables = new Hashtable { ["TSDB_ANONYMOUS"] = "read", ["TSDB_PROMETHEUS_CONFIG"] = directory["p.yml"] };
        (ServerOptions? options, _) = await RunAsync(new CommandLine(variables) { Program = new ProgramName(IsPrometheus: true, isDebian) }, []);
        Assert.That((options!.DataDirectory, options.Listen[0].Port), Is.EqualTo((dataDirectory, 9090)));
    }

    [Test]
    public async Task EveryFlagOfPrometheus_IsInTheTableWithItsForm()
    {
        Assume.That(PeerProcess.TryFind("prometheus", out string? path), "prometheus is not installed: run tests/get-clients.sh.");
        using Process process = Process.Start(new ProcessStartInfo(path!, "--help") { RedirectStandardOutput = true })!;
        (string Name, bool IsSwitch)[] flags =
            [.. HelpLine().Matches(await process.StandardOutput.ReadToEndAsync()).Select(flag => (flag.Groups["name"].Value, flag.Groups["no"].Success))];

        Assert.That(flags, Has.Length.GreaterThan(40));
        Assert.That(flags.Except(PrometheusFlags.All.Select(flag => (flag.Name, flag.IsSwitch))), Is.EqualTo(new[] { ("version", true) }));
    }

    [GeneratedRegex(@"^ {6}--(?<no>\[no-\])?(?<name>[a-z.-]+)", RegexOptions.Multiline)]
    private static partial Regex HelpLine();

    private static Hashtable VariablesOf(string image) => new(File.ReadAllText(Path.Combine(RepositoryPaths.Root, "tools", "packaging", image)).Split()
        .Where(word => word.StartsWith("TSDB_", StringComparison.Ordinal)).Select(word => word.Split('=')).ToDictionary(pair => pair[0], pair => pair[1]));

    private static async Task<(ServerOptions? Options, string Errors)> RunAsync(string flags, string config = "", string web = "", Hashtable? variables = null)
    {
        using var directory = new TemporaryDirectory();
        await File.WriteAllTextAsync(directory["p.yml"], config);
        await File.WriteAllTextAsync(directory["web.yml"], web);
        return await RunAsync(
            new CommandLine(variables ?? new Hashtable { ["TSDB_ALLOW_ANONYMOUS"] = "true" }),
            ["--config.file", directory["p.yml"], $"--web.config.file={directory["web.yml"]}", .. flags.Split(' ', StringSplitOptions.RemoveEmptyEntries)]);
    }

    private static async Task<(ServerOptions? Options, string Errors)> RunAsync(CommandLine line, string[] arguments)
    {
        using var errors = new StringWriter();
        ServerOptions? seen = null;
        int exitCode = await line.RunAsync(arguments, (options, _) => Task.FromResult((seen = options) is null ? 1 : 0), errors);
        Assert.That(exitCode, Is.EqualTo(seen is null ? 1 : 0));
        return (seen, errors.ToString());
    }
}
