using System.Net;
using System.Runtime.CompilerServices;
using Tsdb.Embedded.Configuration;
using Tsdb.Import.Messages;
using Tsdb.Monitoring.Http;

namespace Tsdb.Server.Configuration;

/// <summary>The MQTT subscriber. The members are those of <see cref="MqttSettings"/>.</summary>
internal sealed class MqttOptions
{
    public required DnsEndPoint Broker { get; init; }

    /// <summary>Null for a connection without TLS.</summary>
    public required TlsConfig? Tls { get; init; }

    /// <summary>The path of the WebSocket; null for a connection without one.</summary>
    public string? WebSocketPath { get; init; }

    /// <summary>In the order in which they are tried.</summary>
    public required TopicPattern[] Patterns { get; init; }

    /// <summary>The filters that cover the patterns, and do not overlap.</summary>
    public string[] Filters => field ??= TopicFilters.WithoutOverlaps(Patterns.Where(pattern => !pattern.IsIgnored).Select(pattern => pattern.Filter));

    public required string? Username { get; init; }

    public required string? Password { get; init; }

    public required string? ClientId { get; init; }

    public required bool IsVersion5 { get; init; }

    public required string? Token { get; init; }

    public required string Url { get; init; }

    /// <summary>Reads the settings; null if MQTT is off.</summary>
    /// <exception cref="SettingException">They are invalid or incomplete.</exception>
    public static MqttOptions? Read(SettingReader reader)
    {
        TopicPattern[] patterns = [.. reader.GetAll(MqttSettings.Topics).OfType<TopicPattern>()];
        if (reader.Get(MqttSettings.Broker) is not { } broker)
        {
            return patterns is [] || reader.IsSet(MqttSettings.Broker) ? null : throw Needs(MqttSettings.Topics, MqttSettings.Broker.Option);
        }

        return Read(reader, broker, patterns);
    }

    // Not inlined, because JIT-compiling it loads Tsdb.Monitoring.
    [MethodImpl(MethodImplOptions.NoInlining)]
    private static MqttOptions Read(SettingReader reader, string broker, TopicPattern[] patterns)
    {
        Uri url = ParseUrl(broker);
        bool hasTls = url.Scheme is "mqtts" or "wss";
        bool isWebSocket = url.Scheme is "ws" or "wss";
        if (Array.TrueForAll(patterns, pattern => pattern.IsIgnored))
        {
            throw Needs(MqttSettings.Broker, MqttSettings.Topics.Option + (patterns is [] ? "" : " with a pattern that is not ignored"));
        }

        (string? username, string? password) = (reader.Get(MqttSettings.Username), reader.Get(MqttSettings.Password));
        if (password is not null && username is null)
        {
            throw Needs(MqttSettings.Password, MqttSettings.Username.Option);
        }

        TlsConfig tls = ReadTls(reader);
        Setting<string?>[] ofTls = [MqttSettings.TlsAuthority, MqttSettings.TlsServerName, MqttSettings.TlsCertificate];
        if (!hasTls && Array.Find(ofTls, setting => reader.Get(setting) is not null) is { } unused)
        {
            throw Needs(unused, "a URL with mqtts:// or wss://");
        }

        int mqttPort = hasTls ? 8883 : 1883; // Uri knows the ports of ws and wss
        var endPoint = new DnsEndPoint(url.IdnHost, url.Port > 0 ? url.Port : mqttPort);
        return new MqttOptions
        {
            Url = new UriBuilder(url.Scheme, endPoint.Host, endPoint.Port, url.AbsolutePath).ToString().TrimEnd('/'),
            Broker = endPoint,
            Tls = hasTls ? tls : null,
            WebSocketPath = isWebSocket ? url.AbsolutePath : null,
            Patterns = TopicPattern.InOrder(patterns),
            Username = username,
            Password = password,
            ClientId = reader.Get(MqttSettings.ClientId),
            IsVersion5 = reader.Get(MqttSettings.Protocol),
            Token = reader.Get(MqttSettings.Token),
        };
    }

    private static Uri ParseUrl(string text)
    {
        if (Uri.TryCreate(text, UriKind.Absolute, out Uri? url) && url is { UserInfo: "", Query: "", Fragment: "", Host: not "" }
            && url is { Scheme: "ws" or "wss" } or { Scheme: "mqtt" or "mqtts", AbsolutePath: "/" })
        {
            return url;
        }

        throw new SettingException(
            $"{MqttSettings.Broker.Key} ({MqttSettings.Broker.Option}) must be {MqttSettings.Broker.Range}. " +
            $"Pass credentials as {MqttSettings.Username.Option} and {MqttSettings.Password.Option}.");
    }

    private static TlsConfig ReadTls(SettingReader reader)
    {
        (Credential? certificate, Credential? key) = (FileOf(MqttSettings.TlsCertificate), FileOf(MqttSettings.TlsKey));
        if (key is not null && certificate is null)
        {
            throw Needs(MqttSettings.TlsKey, MqttSettings.TlsCertificate.Option);
        }

        string? serverName = reader.Get(MqttSettings.TlsServerName);
        return new TlsConfig { Ca = FileOf(MqttSettings.TlsAuthority), ServerName = serverName, Certificate = certificate, Key = key ?? certificate };

        Credential? FileOf(Setting<string?> setting) => reader.Get(setting) is { } path ? new Credential(File: path) : null;
    }

    private static SettingException Needs(Setting setting, string other) => new($"{setting.Key} ({setting.Option}) needs {other}.");
}
