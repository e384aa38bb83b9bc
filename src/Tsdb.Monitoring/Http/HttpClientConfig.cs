using Tsdb.Monitoring.Sources;
using Tsdb.Rules.Yaml;

namespace Tsdb.Monitoring.Http;

/// <summary>Prometheus' HTTP client settings, which jobs, Alertmanagers, remote writes and discoveries share. Compared by value.</summary>
internal sealed record HttpClientConfig
{
    private static readonly HashSet<string> ReservedHeaders = new(StringComparer.OrdinalIgnoreCase)
    {
        "Authorization", "Host", "Content-Encoding", "Content-Length", "Content-Type", "User-Agent", "Connection", "Keep-Alive", "Proxy-Authenticate",
        "Proxy-Authorization", "WWW-Authenticate", "Accept-Encoding", "X-Prometheus-Remote-Write-Version", "X-Prometheus-Remote-Read-Version",
        "X-Prometheus-Scrape-Timeout-Seconds", "X-Amz-Date", "X-Amz-Security-Token", "X-Amz-Content-Sha256",
    };

    public static HttpClientConfig Default { get; } = new();

    public (Credential? User, Credential? Password)? BasicAuth { get; init; }

    public (string Type, Credential? Credentials)? Authorization { get; init; }

    public OAuth2Config? OAuth2 { get; init; }

    public TlsConfig Tls { get; init; } = new();

    public ProxyConfig Proxy { get; init; } = new();

    public ValueList<(string Name, Credential Value)> Headers { get; init; } = ValueList<(string, Credential)>.Empty;

    public bool FollowsRedirects { get; init; } = true;

    public bool ReusesConnections { get; init; } = true;

    public bool AllowsHttp2 { get; init; } = true;

    /// <summary>The Unix socket that all connections go to; null to connect to the host of each URL.</summary>
    public string? SocketPath { get; init; }

    /// <summary>The absolute paths of the files that it names.</summary>
    public IEnumerable<string> Files => Credential.FilesOf(
        [BasicAuth?.User, BasicAuth?.Password, Authorization?.Credentials, OAuth2?.Secret, Tls.Ca, Tls.Certificate, Tls.Key, .. Headers.Select(h => h.Value)])
        .Concat(OAuth2?.Client.Files ?? []);

    /// <summary>Returns true for a header that a configuration may not set.</summary>
    public static bool IsReserved(string header) => ReservedHeaders.Contains(header);

    /// <summary>Reads the client's keys from a mapping that also has other keys.</summary>
    public static HttpClientConfig Read(YamlMap map, ConfigSource source)
    {
        string?[] bearer = [map["bearer_token"].Secret() is { Length: > 0 } token ? token : null, source.PathOf(map["bearer_token_file"])];
        (YamlValue basic, YamlValue authorization, YamlValue oauth2) = (map["basic_auth"], map["authorization"], map["oauth2"]);
        if (bearer.Count(form => form is not null) + new[] { basic, authorization, oauth2 }.Count(value => !value.IsNull) > 1)
        {
            throw map.Self.Error("at most one of basic_auth, authorization, oauth2, bearer_token and bearer_token_file may be set");
        }

        return new HttpClientConfig
        {
            BasicAuth = basic.IsNull ? null
                : basic.Map(keys => (Credential.Read(keys, "username", source, isSecret: false), Credential.Read(keys, "password", source))),
            Authorization = !authorization.IsNull ? authorization.Map(keys => (ReadType(keys["type"]), Credential.Read(keys, "credentials", source)))
                : bearer is [null, null] ? null
                : ("Bearer", new Credential(bearer[0], bearer[1])),
            OAuth2 = oauth2.IsNull ? null : oauth2.Map(keys => OAuth2Config.Read(keys, source)),
            Tls = map["tls_config"].Map(keys => TlsConfig.Read(keys, source)),
            Proxy = ProxyConfig.Read(map),
            Headers = new(map["http_headers"].Entries().SelectMany(header => ReadHeader(header.Key, header.Value, source))),
            FollowsRedirects = map["follow_redirects"].Flag() ?? true,
            AllowsHttp2 = map["enable_http2"].Flag() ?? true,
        };
    }

    /// <summary>
    /// Creates a thread-safe client, which the caller disposes. It has no timeout and does not decompress. Files are first read by a request, and every failure
    /// other than the caller's cancellation is an <see cref="HttpRequestException"/>.
    /// </summary>
    public HttpMessageInvoker CreateClient(MonitoringServices services) => new(new ConfiguredHandler(this, services));

    private static string ReadType(YamlValue value) => value.Text()?.Trim() is not { Length: > 0 } type ? "Bearer"
        : type.Equals("basic", StringComparison.OrdinalIgnoreCase) ? throw value.Error("use basic_auth for basic authentication")
        : type;

    private static IEnumerable<(string, Credential)> ReadHeader(string name, YamlValue header, ConfigSource source) => ReservedHeaders.Contains(name)
        ? throw header.Error("this header cannot be set")
        : header.Map<Credential[]>(keys =>
        [
            .. keys["values"].List(value => new Credential(value.Text())),
            .. keys["secrets"].List(value => new Credential(value.Secret())),
            .. keys["files"].List(value => new Credential(File: source.PathOf(value))),
        ]).Select(value => (name, value));
}
