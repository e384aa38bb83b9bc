using System.Net.Sockets;
using Tsdb.Monitoring.Discovery;
using Tsdb.Monitoring.Tests.Http;
using Tsdb.Rules;
using Tsdb.Testing.Files;

namespace Tsdb.Monitoring.Tests.Discovery;

/// <summary>Discovers the containers of a mock daemon. The expected targets are those that Prometheus 3.5 finds there.</summary>
public sealed class DockerDiscoveryTests
{
    private const string Containers = """
        [{"Id": "w", "Names": ["/web", "/alias"], "Labels": {"com.example/tier": "front"}, "HostConfig": {"NetworkMode": "front"},
          "Ports": [{"PrivatePort": 53, "Type": "udp"}, {"IP": "0.0.0.0", "PrivatePort": 80, "PublicPort": 8080, "Type": "tcp"},
                    {"PrivatePort": 90, "Type": "tcp"}],
          "NetworkSettings": {"Networks": {"front": {"NetworkID": "gone", "IPAddress": "192.0.2.9"}, "back": {"NetworkID": "n", "IPAddress": "192.0.2.1"}}}},
         {"Id": "s", "Names": ["/sidecar"], "Labels": null, "Ports": null, "HostConfig": {"NetworkMode": "container:w"}, "NetworkSettings": {"Networks": {}}},
         {"Id": "h", "Names": ["/node"], "Ports": [], "HostConfig": {"NetworkMode": "host"}, "NetworkSettings": {"Networks": {"host": {"IPAddress": ""}}}},
         {"Id": "o", "Names": ["/orphan"], "HostConfig": {"NetworkMode": "container:x"}, "NetworkSettings": {"Networks": {}}},
         {"Id": "u", "Names": [], "HostConfig": {"NetworkMode": "back"}, "NetworkSettings": {"Networks": {"back": {"IPAddress": "192.0.2.2"}}}}]
        """;

    private const string Networks = """[{"Id": "n", "Name": "back", "Scope": "local", "Internal": true, "Ingress": false, "Labels": {"a.b": "c"}}]""";
    private const string Back = "network_id=n network_ingress=false network_internal=true network_ip=192.0.2.1 network_label_a_b=c network_name=back "
        + "network_scope=local";

    private const string Web = "container_id=w container_label_com_example_tier=front container_name=/web container_network_mode=front";

    [Test]
    public async Task Run_UnixSocket_FindsATargetPerPortOfTheFirstNetwork()
    {
        using var directory = new TemporaryDirectory();
        await using var daemon = new RawHttpServer(RespondAsync, new UnixDomainSocketEndPoint(directory["s"]));
        await using var bench = new DiscoveryBench();

        bench.Apply($"docker_sd_configs: [{{host: 'unix://{directory["s"]}'}}]");
        await bench.UntilAsync(() => bench.Targets().Length > 0, movesClock: false);

        Assert.That(bench.Targets().Select(target => target.Replace("__meta_docker_", "", StringComparison.Ordinal)), Is.EquivalentTo(new[]
        {
            $"192.0.2.1:80 {Web} {Back} port_private=80 port_public=8080 port_public_ip=0.0.0.0",
            $"192.0.2.1:90 {Web} {Back} port_private=90",
            $"192.0.2.1:80 container_id=s container_name=/sidecar container_network_mode=container:w {Back}",
            "localhost container_id=h container_name=/node container_network_mode=host",
        }));
    }

    [Test]
    public async Task Run_ContainerWithoutIPv4_UsesItsIPv6Address()
    {
        const string container = """
            [{"Id": "v", "Names": ["/v6"], "NetworkSettings": {"Networks": {"back": {"IPAddress": "", "GlobalIPv6Address": "2001:db8::7"}}}}]
            """;
        await using var daemon = new RawHttpServer(
            request => request.Target.Contains("containers", StringComparison.Ordinal) ? request.RespondAsync(container) : RespondAsync(request));
        await using var bench = new DiscoveryBench();

        bench.Apply($"docker_sd_configs: [{{host: 'tcp://127.0.0.1:{daemon.Port}'}}]");
        await bench.UntilAsync(() => bench.Targets().Length > 0, movesClock: false);

        Assert.That(bench.Addresses(), Is.EqualTo("[2001:db8::7]:80"));
    }

    [TestCase("tcp", null)]
    [TestCase("http", "Bearer t")]
    public async Task Run_AllKeys_AreAppliedAndAFailureKeepsTheTargets(string scheme, string? authorization)
    {
        bool fails = false;
        await using var daemon = new RawHttpServer(request => fails ? request.RespondAsync("""{"message": "busy"}""", 500) : RespondAsync(request));
        await using var bench = new DiscoveryBench();

        bench.Apply($$"""
            docker_sd_configs:
            - {host: '{{scheme}}://127.0.0.1:{{daemon.Port}}', port: 7, host_networking_host: 'node:1', match_first_network: false, refresh_interval: 10s,
               bearer_token: t, filters: [{name: label, values: [a=b, c]}, {name: label, values: [c]}, {name: status, values: [running]}]}
            """);
        await bench.UntilAsync(() => bench.Targets().Length > 0, movesClock: false);
        RawRequest listing = daemon.Requests.ElementAt(1);
        fails = true;
        await bench.UntilAsync(() => bench.Errors().Contains("status 500 for /v1.24/containers/json: {\"message\": \"busy\"}", StringComparison.Ordinal));

        Assert.That(bench.Addresses(), Is.EqualTo("192.0.2.1:7 192.0.2.1:80 192.0.2.1:90 192.0.2.9:7 192.0.2.9:80 192.0.2.9:90 node:1"));
        Assert.That(
            Uri.UnescapeDataString(listing.Target), Is.EqualTo("""/v1.47/containers/json?filters={"label":{"a=b":true,"c":true},"status":{"running":true}}"""));
        Assert.That(listing["Authorization"], Is.EqualTo(authorization));
    }

    [TestCase("{port: 80}")]
    [TestCase("{host: 'unix://'}")]
    [TestCase("{host: 'ssh://h'}")]
    [TestCase("{host: 'tcp://h:1', filters: [{nam: a}]}")]
    public void Read_InvalidSection_Throws(string section)
    {
        using var bench = new ClientBench();

        Assert.That(() => bench.Read($"docker_sd_configs: [{section}]", DiscoveryConfigs.Read), Throws.TypeOf<ConfigurationException>());
    }

    private static Task RespondAsync(RawRequest request) => request.Target.Split('?')[0] switch
    {
        "/_ping" => request.RespondAsync("OK", header: "API-Version: 1.47"),
        "/v1.47/containers/json" => request.RespondAsync(Containers),
        "/v1.47/networks" => request.RespondAsync(Networks),
        _ => request.RespondAsync(status: 404),
    };
}
