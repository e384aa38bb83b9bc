namespace Tsdb.Server.Configuration;

/// <summary>A row of <see cref="PrometheusFlags"/>.</summary>
/// <param name="Name">The name without dashes.</param>
/// <param name="Apply">Given a value, maps, ignores or rejects it. Throws <see cref="FormatException"/> with the reason to reject it.</param>
internal sealed record PrometheusFlag(string Name, Action<PrometheusCommandLine, string> Apply)
{
    /// <summary>True if it takes no value, and has a form with <c>no-</c>. It is applied only when it is on.</summary>
    public bool IsSwitch { get; init; }

    public bool IsRepeatable { get; init; }
}
