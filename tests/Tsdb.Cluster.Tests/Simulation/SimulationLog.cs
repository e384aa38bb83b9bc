using Microsoft.Extensions.Logging;

namespace Tsdb.Cluster.Tests.Simulation;

/// <summary>An ordered log of injected faults and all server logs, with simulated timestamps. Safe for concurrent use.</summary>
internal sealed class SimulationLog(SimulatedClock clock)
{
    private readonly Lock _gate = new();
    private readonly List<string> _lines = [];

    /// <summary>Returns a copy of the last lines.</summary>
    public IEnumerable<string> Last(int count)
    {
        lock (_gate)
        {
            return [.. _lines.TakeLast(count)];
        }
    }

    public void Add(string line)
    {
        lock (_gate)
        {
            _lines.Add($"{clock.Elapsed.TotalSeconds,8:f2} {line}");
        }
    }

    /// <summary>Creates a server's logger factory.</summary>
    public ILoggerFactory CreateFactory(string server) => new ServerLog(this, server);

    private sealed class ServerLog(SimulationLog log, string server) : ILoggerFactory, ILogger
    {
        public void AddProvider(ILoggerProvider provider) => throw new NotSupportedException("The simulation has a single shared log.");

        public ILogger CreateLogger(string categoryName) => this;

        public IDisposable? BeginScope<TState>(TState state)
            where TState : notnull => null;

        public bool IsEnabled(LogLevel logLevel) => logLevel >= LogLevel.Information;

        public void Log<TState>(LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter) =>
            log.Add($"{server} {logLevel}: {formatter(state, exception)}");

        public void Dispose()
        {
        }
    }
}
