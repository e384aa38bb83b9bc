using System.Net;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Tsdb.Monitoring.Discovery.Docker;
using Tsdb.Monitoring.Http;
using Tsdb.Monitoring.Sources;
using Tsdb.Rules.Yaml;

namespace Tsdb.Monitoring.Discovery;

/// <summary>An item of <c>docker_sd_configs</c>: the running containers of a Docker daemon.</summary>
internal sealed class DockerDiscoveryConfig : DiscoveryConfig
{
    private const string UnixScheme = "unix://";
    private const string TcpScheme = "tcp://";
    private const string OldestVersion = "1.24"; // of a daemon that does not name its own

    private readonly Uri _url;
    private readonly HttpClientConfig _client;
    private readonly TimeSpan _interval;
    private readonly string _query;
    private readonly DockerTargets _targets;

    public DockerDiscoveryConfig(YamlMap map, ConfigSource source)
        : base("docker", map.Self, source)
    {
        string host = HttpUrls.Read(map["host"]);
        (bool isUnix, bool isTcp) = (host.StartsWith(UnixScheme, StringComparison.Ordinal), host.StartsWith(TcpScheme, StringComparison.Ordinal));
        _url = HttpUrls.Parse(isUnix && host != UnixScheme ? "http://docker" : isTcp ? $"http://{host[TcpScheme.Length..]}" : host)
            ?? throw map["host"].Error("expected a unix, tcp, http or https URL, such as unix:///var/run/docker.sock");

        // As in Prometheus, the keys of the HTTP client apply only to http and https.
        var client = HttpClientConfig.Read(map, source);
        _client = isUnix || isTcp ? new HttpClientConfig { SocketPath = isUnix ? host[UnixScheme.Length..] : null } : client;
        _interval = ReadInterval(map, TimeSpan.FromMinutes(1));
        _query = ReadQuery(map["filters"]);
        _targets = new DockerTargets(
            (int)(map["port"].Integer(0, ushort.MaxValue) ?? 80), map["host_networking_host"].Text() ?? "localhost", map["match_first_network"].Flag() ?? true);
    }

    public override IEnumerable<string> Files => _client.Files;

    public override async Task RunAsync(Provider provider, CancellationToken cancellationToken)
    {
        using HttpMessageInvoker client = _client.CreateClient(provider.Services);
        await provider.PollAsync(_client.SocketPath ?? HttpUrls.Redact(_url), _interval, ListAsync, cancellationToken).ConfigureAwait(false);

        async Task<TargetGroup[]> ListAsync(CancellationToken timeout)
        {
            string version = await FindVersionAsync(client, timeout).ConfigureAwait(false);
            return _targets.GroupsOf(
                await GetListAsync(client, $"v{version}/containers/json{_query}", DockerJson.Default.DockerContainerArray, timeout).ConfigureAwait(false),
                await GetListAsync(client, $"v{version}/networks", DockerJson.Default.DockerNetworkArray, timeout).ConfigureAwait(false));
        }
    }

    private static string ReadQuery(YamlValue filters)
    {
        Dictionary<string, Dictionary<string, bool>> byName = filters
            .List(filter => filter.Map(keys => (Name: keys["name"].Text() ?? "", Values: keys["values"].Texts())))
            .SelectMany(filter => filter.Values, (filter, value) => (filter.Name, Value: value)).Distinct().GroupBy(filter => filter.Name)
            .ToDictionary(group => group.Key, group => group.ToDictionary(filter => filter.Value, _ => true));
        return byName.Count == 0 ? "" : $"?filters={Uri.EscapeDataString(JsonSerializer.Serialize(byName, DockerJson.Default.Filters))}";
    }

    private HttpRequestMessage RequestOf(string path) => new(HttpMethod.Get, $"{_url.GetLeftPart(UriPartial.Path).TrimEnd('/')}/{path}");

    // A daemon rejects versions that are too old or too new. The fields in use are the same in all, so its own will do; an upgrade may change that.
    private async Task<string> FindVersionAsync(HttpMessageInvoker client, CancellationToken cancellationToken)
    {
        using HttpRequestMessage request = RequestOf("_ping");
        using HttpResponseMessage response = await client.SendAsync(request, cancellationToken).ConfigureAwait(false);
        return response.Headers.TryGetValues("Api-Version", out IEnumerable<string>? values) && Version.TryParse(values.First(), out Version? version)
            ? version.ToString()
            : OldestVersion;
    }

    private async Task<T[]> GetListAsync<T>(HttpMessageInvoker client, string path, JsonTypeInfo<T[]> type, CancellationToken cancellationToken)
    {
        using HttpRequestMessage request = RequestOf(path);
        using HttpResponseMessage response = await client.SendAsync(request, cancellationToken).ConfigureAwait(false);
        ReadOnlyMemory<byte> body = await HttpBodies.ReadAsync(response, TargetGroupFormat.MaxBytes, cancellationToken).ConfigureAwait(false);
        return response.StatusCode == HttpStatusCode.OK
            ? JsonSerializer.Deserialize(body.Span, type) ?? []
            : throw new HttpRequestException($"the daemon returned HTTP status {(int)response.StatusCode} for /{path.Split('?')[0]}: "
                + System.Text.Encoding.UTF8.GetString(body.Span[..Math.Min(body.Length, 200)]).Trim());
    }
}
