using System.Collections.Frozen;
using Microsoft.Extensions.Primitives;
using Tsdb.AspNetCore.Access;
using Tsdb.Storage.StateFiles.Formats;

namespace Tsdb.AspNetCore.Transport.Requests;

/// <summary>Endpoint metadata: parameters that a route accepts. A route may have several lists.</summary>
internal sealed record AcceptedParameters(params IReadOnlyList<string> Names);

/// <summary>Rejects a parameter that selects data or its destination unless the route accepts it, so that no route can ignore one.</summary>
/// <remarks>Other unknown parameters are ignored, as Prometheus and InfluxDB do: clients add their own.</remarks>
internal static class DataParameters
{
    private static readonly FrozenSet<string> Destinations = FrozenSet.Create(StringComparer.OrdinalIgnoreCase, "db", "database", "bucket", "rp", "precision");

    /// <summary>The names, including those of InfluxDB and VictoriaMetrics.</summary>
    public static FrozenSet<string> Names { get; } = FrozenSet.Create(
        StringComparer.OrdinalIgnoreCase,
        [
            .. Destinations, "tenant", "extra_label", "extra_label[]", "extra_filters", "extra_filters[]", "match", "match[]", "start", "end", "stop", "time",
            "timestamp", "predicate",
        ]);

    /// <summary>For a route that only explains why it is not supported.</summary>
    public static AcceptedParameters Any { get; } = new(Names.Items);

    /// <summary>Checks the parameters of a URL or a form.</summary>
    /// <exception cref="RequestException">The route would ignore one.</exception>
    public static void Check(HttpContext context, IEnumerable<KeyValuePair<string, StringValues>> parameters)
    {
        // Grafana adds the custom parameters of a data source to all requests, also to those that concern no data.
        RoutePolicy policy = RoutePolicy.Of(context);
        if (policy.Scope != RouteScope.Tenant && policy.Permission != AccessRights.Admin)
        {
            return;
        }

        foreach ((string name, StringValues values) in parameters)
        {
            if (StringValues.IsNullOrEmpty(values) || !Names.TryGetValue(name, out string? known) || (known == "tenant" && policy.Scope == RouteScope.Tenant))
            {
                continue;
            }

            if (!context.GetEndpoint()!.Metadata.GetOrderedMetadata<AcceptedParameters>().Any(accepted => accepted.Names.Contains(known)))
            {
                throw RequestException.InvalidParameter(name, $"{context.Request.Path} does not support it. Nothing was read or changed");
            }

            if (values.Count > 1 && Destinations.Contains(name) && values.Distinct().Count() > 1)
            {
                throw RequestException.InvalidParameter(name, "it is repeated with different values");
            }
        }
    }
}
