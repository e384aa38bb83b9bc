using Microsoft.Extensions.Diagnostics.HealthChecks;

namespace Tsdb.Client.DependencyInjection;

/// <summary>Reports whether a node responds and accepts the token, and whether writes succeed.</summary>
internal sealed class ClientHealthCheck(TsdbClient client) : IHealthCheck
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(10); // enough to abandon one node that hangs

    /// <summary>Adds a check whose name is unique. It only degrades the application, which can serve while its writes are buffered.</summary>
    public static void Register(HealthCheckServiceOptions options, string name, Func<IServiceProvider, TsdbClient> clientOf)
    {
        string unique = name;
        for (int number = 2; options.Registrations.Any(other => unique.Equals(other.Name, StringComparison.OrdinalIgnoreCase)); number++)
        {
            unique = $"{name}-{number}";
        }

        options.Registrations.Add(new(unique, provider => new ClientHealthCheck(clientOf(provider)), HealthStatus.Degraded, tags: null, Timeout));
    }

    public async Task<HealthCheckResult> CheckHealthAsync(HealthCheckContext context, CancellationToken cancellationToken = default) =>
        await client.FindFaultAsync(cancellationToken).ConfigureAwait(false) is { } fault
            ? new HealthCheckResult(context.Registration.FailureStatus, fault)
            : HealthCheckResult.Healthy();
}
