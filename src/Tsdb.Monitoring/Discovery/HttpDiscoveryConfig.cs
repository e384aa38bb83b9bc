using System.Globalization;
using System.Net;
using Tsdb.Monitoring.Http;
using Tsdb.Monitoring.Sources;
using Tsdb.Rules.Yaml;

namespace Tsdb.Monitoring.Discovery;

/// <summary>An item of <c>http_sd_configs</c>: targets from a URL that returns JSON.</summary>
internal sealed class HttpDiscoveryConfig(YamlMap map, ConfigSource source) : DiscoveryConfig("http", map.Self, source)
{
    private readonly Uri _url = HttpUrls.Parse(HttpUrls.Read(map["url"])) ?? throw map["url"].Error("expected an http or https URL with a host");
    private readonly TimeSpan _interval = ReadInterval(map, TimeSpan.FromMinutes(1));
    private readonly HttpClientConfig _client = HttpClientConfig.Read(map, source);

    public override IEnumerable<string> Files => _client.Files;

    public override async Task RunAsync(Provider provider, CancellationToken cancellationToken)
    {
        using HttpMessageInvoker client = _client.CreateClient(provider.Services);
        string url = HttpUrls.Redact(_url);
        await provider.PollAsync(UrlSecrets.HideAll(url), _interval, ListAsync, cancellationToken).ConfigureAwait(false);

        async Task<TargetGroup[]> ListAsync(CancellationToken timeout) =>
            [.. TargetGroupFormat.WithLabel(await FetchAsync(client, timeout).ConfigureAwait(false), "__meta_url", url)];
    }

    private async Task<TargetGroup[]> FetchAsync(HttpMessageInvoker client, CancellationToken cancellationToken)
    {
        using var request = new HttpRequestMessage(HttpMethod.Get, _url);
        request.Headers.Add("Accept", "application/json");
        request.Headers.Add("X-Prometheus-Refresh-Interval-Seconds", _interval.TotalSeconds.ToString(CultureInfo.InvariantCulture));
        using HttpResponseMessage response = await client.SendAsync(request, cancellationToken).ConfigureAwait(false);
        return response.StatusCode != HttpStatusCode.OK ? throw new HttpRequestException($"the server returned HTTP status {(int)response.StatusCode}")
            : !"application/json".Equals(response.Content.Headers.ContentType?.MediaType, StringComparison.OrdinalIgnoreCase)
                ? throw new HttpRequestException($"the Content-Type is \"{response.Content.Headers.ContentType}\" instead of application/json")
            : TargetGroupFormat.ReadJson(await HttpBodies.ReadAsync(response, TargetGroupFormat.MaxBytes, cancellationToken).ConfigureAwait(false));
    }
}
