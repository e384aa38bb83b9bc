using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Microsoft.Extensions.Primitives;
using Tsdb.AspNetCore.Endpoints.Documentation;
using Tsdb.AspNetCore.Transport.Requests;
using Tsdb.Server.Clustering;
using Tsdb.Server.Configuration;

namespace Tsdb.Server.Endpoints.Monitoring;

/// <summary>Collects the responses of the other primaries, each of which runs a share of the targets and rule groups.</summary>
internal sealed class NodeFanOut(IClusterHost cluster, ServerOptions options)
{
    /// <summary>The parameter that every route with a fan-out takes.</summary>
    public static DocumentedParameter Local { get; } = new("local", "With true, only what this node of a cluster runs itself.");

    /// <summary>Repeats a request at the other primaries; there are none on a single server, or with <c>local=true</c>.</summary>
    /// <param name="context">The request, whose parameters have been read.</param>
    /// <param name="type">The type of <c>data</c>.</param>
    /// <param name="changed">Parameters to replace, or with a null value to omit.</param>
    /// <returns>The data of each, and a warning for each that did not respond.</returns>
    public async Task<(T[] Others, string[] Warnings)> CollectAsync<T>(HttpContext context, JsonTypeInfo<T> type, params (string Name, string? Value)[] changed)
    {
        var parameters = RequestParameters.Of(context);
        if (parameters.Flag(Local.Name) || !options.Monitoring.IsEnabled)
        {
            return ([], []);
        }

        Dictionary<string, StringValues> query = parameters.Names.Distinct().ToDictionary(name => name, name => new StringValues([.. parameters.All(name)]));
        foreach ((string name, string? value) in changed.Append((Local.Name, "true")))
        {
            query[name] = value;
        }

        (byte[]? Body, string? Failure)[] replies = await cluster.GetFromPrimariesAsync(context, QueryString.Create(query));
        return (
            [.. replies.Select(reply => reply.Body).OfType<byte[]>().Select(body => DataOf(JsonElement.Parse(body)).Deserialize(type)!)],
            [.. replies.Select(reply => reply.Failure).OfType<string>().Select(failure => $"The list is incomplete: {failure}.")]);
    }

    // Alertmanager's API has lists without an envelope.
    private static JsonElement DataOf(JsonElement body) => body.ValueKind == JsonValueKind.Array ? body : body.GetProperty("data");
}
