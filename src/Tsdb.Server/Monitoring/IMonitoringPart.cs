using Tsdb.Monitoring.Configuration;

namespace Tsdb.Server.Monitoring;

/// <summary>A component that runs a part of the Prometheus configuration. Disposal stops it, and is idempotent.</summary>
internal interface IMonitoringPart : IAsyncDisposable
{
    /// <summary>Called for each configuration before any part applies it.</summary>
    /// <exception cref="Rules.ConfigurationException">It cannot be applied.</exception>
    void Check(LoadedConfig config)
    {
    }

    /// <summary>Starts it, or replaces its configuration. Called by one thread at a time, once the database is open. Must not fail.</summary>
    void Apply(LoadedConfig config);
}
