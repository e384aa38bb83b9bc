using System.Globalization;
using Tsdb.Model.Labels;
using Tsdb.Monitoring.Discovery.Docker;
using Tsdb.Monitoring.Discovery.Kubernetes;
using Tsdb.Monitoring.Relabeling;

namespace Tsdb.Monitoring.Discovery;

/// <summary>Turns containers into targets with Prometheus' <c>__meta_docker_*</c> labels: one per network and TCP port. Immutable.</summary>
/// <param name="DefaultPort">The port of a container that exposes none.</param>
/// <param name="HostAddress">The address of a container in the host's network.</param>
/// <param name="IsFirstNetworkOnly">True to use only the network whose name sorts first.</param>
internal sealed record DockerTargets(int DefaultPort, string HostAddress, bool IsFirstNetworkOnly)
{
    private const string Prefix = "__meta_docker_";
    private const string SharedMode = "container:";

    /// <summary>Returns a group for each container that has a name.</summary>
    public TargetGroup[] GroupsOf(DockerContainer[] containers, DockerNetwork[] networks)
    {
        ILookup<string?, DockerContainer> containersById = containers.ToLookup(container => container.Id);
        ILookup<string?, DockerNetwork> networksById = networks.ToLookup(network => network.Id);
        return
        [
            .. from container in containers
               where container.Names is [_, ..]
               let targets = EndpointsOf(container, containersById).Take(IsFirstNetworkOnly ? 1 : int.MaxValue)
                   .SelectMany(endpoint => TargetsOf(container, endpoint, networksById[endpoint.NetworkId].FirstOrDefault()))
               orderby container.Id
               select new TargetGroup(LabelsOf(container), [.. targets.Order()]), // sorted, because the daemon's order of ports varies
        ];
    }

    // A container without a network of its own may share that of another, which may do the same.
    private static IEnumerable<DockerEndpoint> EndpointsOf(DockerContainer container, ILookup<string?, DockerContainer> containers)
    {
        for (int hops = 0; hops < containers.Count && container.NetworkSettings?.Networks is not { Count: > 0 }; hops++)
        {
            string mode = container.HostConfig?.NetworkMode ?? "";
            if (!mode.StartsWith(SharedMode, StringComparison.Ordinal) || containers[mode[SharedMode.Length..]].FirstOrDefault() is not { } owner)
            {
                break;
            }

            container = owner;
        }

        return (container.NetworkSettings?.Networks ?? []).OrderBy(network => network.Key, StringComparer.Ordinal)
            .Select(network => network.Value).OfType<DockerEndpoint>();
    }

    private static LabelSet LabelsOf(DockerContainer container) => Build(
        [("container_id", container.Id), ("container_name", container.Names![0]), ("container_network_mode", container.HostConfig?.NetworkMode)],
        "container_label_", container.Labels);

    private static LabelSet LabelsOf(DockerNetwork? network) => network is null ? LabelSet.Empty : Build(
        [
            ("network_id", network.Id), ("network_name", network.Name), ("network_scope", network.Scope),
            ("network_internal", network.Internal ? "true" : "false"), ("network_ingress", network.Ingress ? "true" : "false"),
        ],
        "network_label_", network.Labels);

    private static LabelSet Build((string Name, string? Value)[] fields, string labelPrefix, Dictionary<string, string?>? labels) => LabelSet.Of(
    [
        .. fields.Concat((labels ?? []).Select(label => (Name: labelPrefix + MetaLabels.Sanitize(label.Key), label.Value)))
            .DistinctBy(label => label.Name).Select(label => (Prefix + label.Name, label.Value ?? "")),
    ]);

    private IEnumerable<LabelSet> TargetsOf(DockerContainer container, DockerEndpoint endpoint, DockerNetwork? network)
    {
        string ip = endpoint.IpAddress is { Length: > 0 } v4 ? v4 : endpoint.GlobalIPv6Address ?? "";
        LabelSet shared = LabelMaps.WithDefaults(LabelSet.Of((Prefix + "network_ip", ip)), LabelsOf(network));
        string fallback = container.HostConfig?.NetworkMode == "host" ? HostAddress : TargetGroup.JoinAddress(ip, DefaultPort);
        return (container.Ports ?? []).Where(port => port.Type == "tcp")
            .Select(port => LabelSet.Of(
                (TargetGroup.Address, TargetGroup.JoinAddress(ip, port.PrivatePort)),
                (Prefix + "port_private", port.PrivatePort.ToString(CultureInfo.InvariantCulture)),
                (Prefix + "port_public", port.PublicPort > 0 ? port.PublicPort.ToString(CultureInfo.InvariantCulture) : ""),
                (Prefix + "port_public_ip", port.PublicPort > 0 ? port.Ip ?? "" : "")))
            .DefaultIfEmpty(LabelSet.Of((TargetGroup.Address, fallback)))
            .Select(target => LabelMaps.WithDefaults(target, shared));
    }
}
