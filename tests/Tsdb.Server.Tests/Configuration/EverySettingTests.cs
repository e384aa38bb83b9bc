using System.Collections;
using System.Reflection;
using System.Text.Json;
using System.Text.RegularExpressions;
using Tsdb.AspNetCore.Configuration;
using Tsdb.Embedded.Configuration;
using Tsdb.Server.Configuration;
using Tsdb.Testing.Files;

namespace Tsdb.Server.Tests.Configuration;

/// <summary>Every setting takes effect when given as a flag, as an environment variable, or in the configuration file.</summary>
public sealed partial class EverySettingTests
{
    // Example values for settings whose range text does not start with a valid value. Each must differ from the default.
    private static readonly Dictionary<string, string> Examples = new()
    {
        ["Anonymous"] = "read",
        ["Tls:Certificate"] = "server.crt",
        ["Tls:Key"] = "server.key",
        ["Tls:ClientAuthority"] = "clients.crt",
        ["Write:HaReplicaLabel"] = "replica",
        ["Write:HaClusterLabel"] = "site",
        ["Write:RateLimitStatus"] = "429",
        ["Write:RelabelConfig"] = "relabel.yml",
        ["Oidc:Authority"] = "https://login.example/",
        ["Oidc:Audience"] = "metrics",
        ["Oidc:RightsClaim"] = "groups",
        ["Oidc:Read"] = "viewers",
        ["Oidc:Write"] = "senders",
        ["Oidc:TenantsClaim"] = "teams",
        ["Oidc:ClientId"] = "tsdb",
        ["Oidc:ClientSecret"] = "word",
        ["Oidc:Scopes"] = "groups",
        ["Oidc:Admin"] = "keepers",
        ["DataDirectory"] = "elsewhere",
        ["Listen"] = "http://127.0.0.1:1",
        ["Follow"] = "first:9202",
        ["Cluster:Listen"] = "127.0.0.1:9202",
        ["Cluster:Advertise"] = "first.example.org",
        ["Cluster:Token"] = "0123456789abcdef",
        ["Cluster:JoinSecret"] = new string('s', 32),
        ["StaticTokens"] = $"boss:read,admin:{new string('a', 64)}",
        ["Cluster:Join"] = "first:9202",
        ["Cluster:Zone"] = "cellar",
        ["Http:AllowedOrigin"] = "https://grafana.example",
        ["Http:TrustedOrigins"] = "https://tsdb.example",
        ["Http:PathPrefix"] = "/tsdb",
        ["Write:UdpListen"] = "127.0.0.1:1",
        ["Write:UdpDatabase"] = "proxmox",
        ["Write:UdpPrecision"] = "s",
        ["Write:UdpToken"] = "word",
        ["Forward:Url"] = "http://127.0.0.1:1",
        ["Forward:Token"] = "word",
        ["Forward:Labels"] = "site=a",
        ["Forward:Match"] = "up",
        ["Forward:TlsCertificate"] = "client.pem",
        ["Forward:TlsKey"] = "client.key",
        ["Mqtt:Broker"] = "mqtt://127.0.0.1:1",
        ["Mqtt:Topics"] = "a/{device}",
        ["Mqtt:Username"] = "meter",
        ["Mqtt:Password"] = "word",
        ["Mqtt:TlsAuthority"] = "ca.pem",
        ["Mqtt:TlsServerName"] = "broker.example",
        ["Mqtt:TlsCertificate"] = "client.pem",
        ["Mqtt:TlsKey"] = "key.pem",
        ["Mqtt:ClientId"] = "second",
        ["Mqtt:Protocol"] = "3.1.1",
        ["Mqtt:Token"] = "word",
        ["Otlp:Listen"] = "127.0.0.1:1",
        ["Otlp:PromoteResourceAttributes"] = "host.name",
        ["Otlp:IgnoreResourceAttributes"] = "host.name",
        ["Telemetry:Endpoint"] = "http://collector.example:4318",
        ["Prometheus:Config"] = Path.Combine(RepositoryPaths.Root, "tools", "monitoring", "example", "prometheus.yml"),
        ["Prometheus:Tenant"] = "shop",
        ["Prometheus:Ignore"] = "consul_sd_configs",
        ["RemoteWrite:Database"] = "plant",
        ["Alertmanager:Url"] = "http://alertmanager.example:9093",
        ["Webhook:Url"] = "https://hooks.example/alerts",
        ["Webhook:GroupInterval"] = "2m",
        ["Http:ExternalUrl"] = "https://metrics.example",
        ["Query:LogFile"] = "queries.log",
        ["Dashboards:Directory"] = "dashboards",
        ["Storage:RetentionRules"] = "{env=\"dev\"} 7d",
        ["Storage:RollupRules"] = "{env=\"prod\"} 5m 2y",
        ["Storage:TierUrl"] = "s3://bucket/tsdb",
        ["Storage:TierEndpoint"] = "http://store.example:8333",
        ["Storage:TierRegion"] = "eu-central-1",
        ["Storage:TierAddressing"] = "virtual",
        ["Storage:TierStorageClass"] = "STANDARD_IA",
        ["Storage:TierSse"] = "AES256",
        ["Storage:TierSseKmsKeyId"] = "alias/tsdb",
    };

    // The first only relaxes the validation of another setting, the second is accepted for compatibility, and the rest need flags of Prometheus.
    private static readonly string[] WithoutOption = ["AllowAnonymous", "Prometheus:AlsoListen", "Prometheus:OpenAccess"];

    private static readonly string[] Subscriber = ["--mqtt-broker", "mqtts://127.0.0.1:1", "--mqtt-topics", "a"];

    // The flags that a setting requires.
    private static readonly Dictionary<string, string[]> Prerequisites = new()
    {
        ["Follow"] = ["--cluster-listen", "127.0.0.1:9202"],
        ["Cluster:Group"] = ["--cluster-join", "first:9202"],
        ["Write:UdpDatabase"] = ["--write-udp-listen", "127.0.0.1:1"],
        ["Write:UdpPrecision"] = ["--write-udp-listen", "127.0.0.1:1"],
        ["Write:UdpToken"] = ["--write-udp-listen", "127.0.0.1:1"],
        ["Mqtt:Broker"] = ["--mqtt-topics", "a"],
        ["Mqtt:Topics"] = ["--mqtt-broker", "mqtt://127.0.0.1:1"],
        ["Mqtt:Username"] = Subscriber,
        ["Mqtt:Password"] = [.. Subscriber, "--mqtt-username", "meter"],
        ["Mqtt:TlsAuthority"] = Subscriber,
        ["Mqtt:TlsCertificate"] = Subscriber,
        ["Mqtt:TlsKey"] = [.. Subscriber, "--mqtt-tls-certificate", "client.pem"],
        ["Mqtt:ClientId"] = Subscriber,
        ["Mqtt:Protocol"] = Subscriber,
        ["Mqtt:TlsServerName"] = Subscriber,
        ["Mqtt:Token"] = Subscriber,
        ["Storage:TierAfter"] = ["--storage-tier-url", "s3://bucket/tsdb"],
        ["Storage:TierEndpoint"] = ["--storage-tier-url", "s3://bucket/tsdb"],
        ["Storage:TierRegion"] = ["--storage-tier-url", "s3://bucket/tsdb"],
        ["Storage:TierAddressing"] = ["--storage-tier-url", "s3://bucket/tsdb"],
        ["Storage:TierStorageClass"] = ["--storage-tier-url", "s3://bucket/tsdb"],
        ["Storage:TierSse"] = ["--storage-tier-url", "s3://bucket/tsdb"],
        ["Storage:TierSseKmsKeyId"] = ["--storage-tier-url", "s3://bucket/tsdb", "--storage-tier-sse", "aws:kms"],
        ["Storage:TierCacheBytes"] = ["--storage-tier-url", "s3://bucket/tsdb"],
        ["Storage:TierGrace"] = ["--storage-tier-url", "s3://bucket/tsdb"],
        ["Cluster:Witness"] = ["--cluster-join", "first:9202"],
        ["Oidc:Audience"] = ["--oidc-authority", "https://login.example/"],
        ["Oidc:RightsClaim"] = ["--oidc-authority", "https://login.example/"],
        ["Oidc:Read"] = ["--oidc-authority", "https://login.example/"],
        ["Oidc:Write"] = ["--oidc-authority", "https://login.example/"],
        ["Oidc:TenantsClaim"] = ["--oidc-authority", "https://login.example/"],
        ["Oidc:ClientId"] = ["--oidc-authority", "https://login.example/"],
        ["Oidc:ClientSecret"] = ["--oidc-authority", "https://login.example/"],
        ["Oidc:Scopes"] = ["--oidc-authority", "https://login.example/"],
        ["Oidc:Admin"] = ["--oidc-authority", "https://login.example/"],
        ["Cluster:Token"] = ["--cluster-listen", "127.0.0.1:9202", "--follow", "first:9202"],
    };

    private static IEnumerable<string> Keys => Settings.All.Select(setting => setting.Key);

    [TestCaseSource(nameof(Keys))]
    public async Task Option_WithAValue_TakesEffect(string key)
    {
        (Setting setting, string example) = Find(key);
        await AssertTakesEffectAsync(setting, example, [setting.Option, example]);
        await AssertTakesEffectAsync(setting, example, [$"{setting.Option}={example}"]);
    }

    [TestCaseSource(nameof(Keys))]
    public async Task Variable_SingleOrDoubleUnderscore_TakesEffect(string key)
    {
        (Setting setting, string example) = Find(key);
        await AssertTakesEffectAsync(setting, example, [], (setting.Variable, example));
        string plain = "TSDB_" + setting.Option.TrimStart('-').Replace('-', '_').ToUpperInvariant();
        await AssertTakesEffectAsync(setting, example, [], (plain, example));
        await AssertTakesEffectAsync(setting, example, [], (setting.Variable, example), (plain, "not this one"));
    }

    [TestCaseSource(nameof(Keys))]
    public async Task File_WithOrWithoutSection_TakesEffect(string key)
    {
        (Setting setting, string example) = Find(key);
        string member = key.Split(':').Reverse().Aggregate(JsonSerializer.Serialize(example), (value, name) => $$"""{ "{{name}}": {{value}} }""");
        foreach (string json in (string[])[$$"""{ "Tsdb": {{member}} }""", member])
        {
            using var file = new TemporaryFile(System.Text.Encoding.UTF8.GetBytes(json));
            await AssertTakesEffectAsync(setting, example, ["--config", file.Path]);
        }
    }

    private static (Setting Setting, string Example) Find(string key)
    {
        Setting setting = Settings.All.Single(setting => setting.Key == key);
        IEnumerable<string> candidates = setting.IsFlag ? ["true", "false"]
            : Examples.TryGetValue(key, out string? example) ? [example]
            : FirstValues().Match(setting.Range).Groups["value"].Captures.Select(capture => capture.Value);
        return (setting, candidates.FirstOrDefault(value => !value.Equals(setting.DefaultText, StringComparison.OrdinalIgnoreCase))
            ?? throw new AssertionException($"{key} needs an example: add a value that is not its default to {nameof(Examples)}."));
    }

    private static async Task AssertTakesEffectAsync(Setting setting, string example, string[] arguments, params (string Name, string Value)[] variables)
    {
        string[] prerequisites = Prerequisites.GetValueOrDefault(setting.Key, []);
        ServerOptions seen = await ReadAsync([.. arguments, .. prerequisites], variables);
        ServerOptions without = await ReadAsync(setting.Key is "Mqtt:Broker" or "Mqtt:Topics" ? [] : prerequisites); // these two need each other
        Assert.That(seen.InEffect.Single(entry => entry.Setting == setting).Values, Is.EqualTo(new[] { example }));
        Assert.That(WithoutOption.Contains(setting.Key) || TextOf(seen) != TextOf(without), $"{setting.Key} is read but has no effect.");
    }

    private static async Task<ServerOptions> ReadAsync(string[] arguments, params (string Name, string Value)[] variables)
    {
        using var errors = new StringWriter();
        ServerOptions? seen = null;
        var environment = new Hashtable(variables.ToDictionary(variable => variable.Name, variable => variable.Value));
        await new CommandLine(environment).RunAsync(arguments, (options, _) => Task.FromResult((seen = options) is null ? 1 : 0), errors);
        Assert.That(errors.ToString(), Is.Empty);
        return seen!;
    }

    // Renders all options except InEffect (the raw setting values) as text, expanding lists.
    private static string TextOf(object? value) => value switch
    {
        null => "",
        string text => text,
        Query.QueryMemory memory => TextOf(memory.MaxBytes),
        IEnumerable items => string.Join(',', items.Cast<object?>().Select(TextOf)),
        ServerOptions or ClusterOptions or HttpOptions or WriteOptions or OtlpReceiverOptions or Ingest.Otlp.OtlpOptions or QueryOptions
            or MonitoringOptions or Storage.StorageOptions or Query.QueryEngineOptions or InfluxQL.InfluxQLOptions or MqttOptions
            or Embedded.Forwarding.ForwardOptions => string.Join(
            ';',
            value.GetType().GetProperties(BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic)
                .Where(property => property.Name != nameof(ServerOptions.InEffect)).Select(property => TextOf(property.GetValue(value)))),
        _ => value.ToString()!,
    };

    // "1ms to 1d", "at least 1h, or forever", "1 to 1024 labels", "one of always, interval, os".
    [GeneratedRegex("^(?:at least )?(?<value>[0-9]\\w*)(?: to (?<value>[0-9]\\w*))?|^one of (?:(?<value>\\w+)(?:, )?)+")]
    private static partial Regex FirstValues();
}
