using Microsoft.Extensions.Diagnostics.HealthChecks;
using Tsdb.Model.Time;

namespace Tsdb.Client.DependencyInjection;

/// <summary>Reports whether a node responds and accepts the token, and whether writes succeed.</summary>
internal sealed class ClientHealthCheck(TsdbClient client) : IHealthCheck
{
    private readonly BackgroundProbe<string?> _fault = new(client.FindFaultAsync, "The server has not responded yet.", "The server does not respond.");

    /// <summary>Adds a check whose name is unique. It only degrades the application, which can serve while its writes are buffered.</summary>
    public static void Register(HealthCheckServiceOptions options, string name, Func<IServiceProvider, IHealthCheck> checkOf)
    {
        string unique = name;
        for (int number = 2; options.Registrations.Any(other => unique.Equals(other.Name, StringComparison.OrdinalIgnoreCase)); number++)
        {
            unique = $"{name}-{number}";
        }

        options.Registrations.Add(new(unique, checkOf, HealthStatus.Degraded, tags: ["tsdb"]));
    }

    public async Task<HealthCheckResult> CheckHealthAsync(HealthCheckContext context, CancellationToken cancellationToken = default) =>
        await _fault.ReadAsync(cancellationToken).ConfigureAwait(false) is { } fault
            ? new HealthCheckResult(context.Registration.FailureStatus, fault)
            : HealthCheckResult.Healthy();
}
