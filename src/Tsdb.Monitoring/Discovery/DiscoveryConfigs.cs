using Tsdb.Monitoring.Sources;
using Tsdb.Rules.Yaml;

namespace Tsdb.Monitoring.Discovery;

/// <summary>Reads the discovery keys of a job or an Alertmanager.</summary>
internal static class DiscoveryConfigs
{
    private static readonly string[] Unsupported =
    [
        "aws", "azure", "consul", "digitalocean", "dockerswarm", "ec2", "eureka", "gce", "hetzner", "ionos", "kuma", "lightsail", "linode",
        "marathon", "nerve", "nomad", "oci", "openstack", "outscale", "ovhcloud", "puppetdb", "scaleway", "serverset", "stackit", "triton", "uyuni", "vultr",
        "xds",
    ];

    /// <summary>Reads <c>static_configs</c> and every <c>*_sd_configs</c> key.</summary>
    public static IReadOnlyList<DiscoveryConfig> Read(YamlMap map, ConfigSource source)
    {
        foreach (string name in Unsupported)
        {
            source.RejectUnsupported(map, $"{name}_sd_configs", "Supply these targets through file_sd_configs or http_sd_configs.");
        }

        return
        [
            .. new[] { new StaticDiscoveryConfig(map["static_configs"], source) }.Where(config => config.Groups.Count > 0),
            .. ReadAll("file_sd_configs", section => new FileDiscoveryConfig(section, source)),
            .. ReadAll("http_sd_configs", section => new HttpDiscoveryConfig(section, source)),
            .. ReadAll("dns_sd_configs", section => new DnsDiscoveryConfig(section, source)),
            .. ReadAll("docker_sd_configs", section => new DockerDiscoveryConfig(section, source)),
            .. ReadAll("kubernetes_sd_configs", section => new KubernetesDiscoveryConfig(section, source)),
        ];

        DiscoveryConfig[] ReadAll(string key, Func<YamlMap, DiscoveryConfig> read) =>
            map[key].List(section => section.IsNull ? throw section.Error("the section is empty") : section.Map(read));
    }
}
