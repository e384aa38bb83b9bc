using Aspire.Hosting.ApplicationModel;

namespace Aspire.Hosting;

/// <summary>Directs OTLP metrics to a server. Logs and traces still go to the Aspire dashboard.</summary>
internal static class MetricsRouting
{
    /// <summary>Configures the resources that send their metrics to <paramref name="server"/>.</summary>
    /// <exception cref="DistributedApplicationException">There are several servers, and a resource does not choose one.</exception>
    public static void Apply(DistributedApplicationModel model, TsdbResource server)
    {
        foreach (IResource resource in model.Resources.Where(resource => resource is not TsdbResource && TargetOf(resource, model) == server))
        {
            // First, so that variables which the application sets itself take precedence.
            resource.Annotations.Insert(0, new EnvironmentCallbackAnnotation(context => SetVariables(context.EnvironmentVariables, server)));

            // Service defaults export nothing without this variable, which a deployment without a dashboard lacks. Last, so that it only fills that gap.
            resource.Annotations.Add(new EnvironmentCallbackAnnotation(context => context.EnvironmentVariables.TryAdd(
                "OTEL_EXPORTER_OTLP_ENDPOINT", ReferenceExpression.Create($"{server.PrimaryEndpoint.Property(EndpointProperty.Url)}"))));
        }
    }

    private static TsdbResource? TargetOf(IResource resource, DistributedApplicationModel model)
    {
        if (resource.TryGetLastAnnotation(out MetricsTargetAnnotation? chosen))
        {
            return chosen.Server;
        }

        return resource is not IDotnetProgramResource ? null
            : model.Resources.OfType<TsdbResource>().ToArray() is [var only] ? only
            : throw new DistributedApplicationException(
                $"There are several TsdbServer resources: call WithTsdbMetrics or WithoutTsdbMetrics on the project '{resource.Name}'.");
    }

    private static void SetVariables(Dictionary<string, object> variables, TsdbResource server)
    {
        variables["OTEL_EXPORTER_OTLP_METRICS_ENDPOINT"] = ReferenceExpression.Create($"{server.PrimaryEndpoint.Property(EndpointProperty.Url)}/v1/metrics");
        variables["OTEL_EXPORTER_OTLP_METRICS_PROTOCOL"] = "http/protobuf";
        if (server.TokenParameter is { } token)
        {
            variables["OTEL_EXPORTER_OTLP_METRICS_HEADERS"] = ReferenceExpression.Create($"Authorization=Bearer%20{token}");
        }
    }
}
