using System.Text.Json;
using System.Text.Json.Serialization;

namespace Tsdb.Monitoring.Discovery.Docker;

// The fields that discovery needs of the Docker Engine API. The daemon omits an empty field, or sends null for it.

/// <summary>An item of <c>/containers/json</c>.</summary>
internal sealed record DockerContainer(
    string? Id, string[]? Names, Dictionary<string, string?>? Labels, DockerPort[]? Ports, DockerHostConfig? HostConfig,
    DockerNetworkSettings? NetworkSettings);

/// <summary>A port that a container exposes. The public port is 0 unless it is published.</summary>
internal sealed record DockerPort(string? Type, int PrivatePort, int PublicPort, string? Ip);

/// <summary>How a container is connected: <c>host</c>, <c>container:ID</c>, or the name of a network.</summary>
internal sealed record DockerHostConfig(string? NetworkMode);

/// <summary>The networks of a container, by name.</summary>
internal sealed record DockerNetworkSettings(Dictionary<string, DockerEndpoint?>? Networks);

/// <summary>A container's address in a network.</summary>
internal sealed record DockerEndpoint(string? NetworkId, string? IpAddress, string? GlobalIPv6Address);

/// <summary>An item of <c>/networks</c>.</summary>
internal sealed record DockerNetwork(string? Id, string? Name, string? Scope, bool Internal, bool Ingress, Dictionary<string, string?>? Labels);

/// <summary>Reads the API's JSON, with names in any case, and writes filters.</summary>
[JsonSourceGenerationOptions(JsonSerializerDefaults.Web, GenerationMode = JsonSourceGenerationMode.Metadata)]
[JsonSerializable(typeof(DockerContainer[]))]
[JsonSerializable(typeof(DockerNetwork[]))]
[JsonSerializable(typeof(Dictionary<string, Dictionary<string, bool>>), TypeInfoPropertyName = "Filters")]
internal sealed partial class DockerJson : JsonSerializerContext;
