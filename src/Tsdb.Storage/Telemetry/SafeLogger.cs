using Microsoft.Extensions.Logging;

namespace Tsdb.Storage.Telemetry;

/// <summary>A logger that swallows its own exceptions, so that a failing log sink cannot affect the engine. Thread-safe.</summary>
/// <param name="inner">The logger.</param>
internal sealed class SafeLogger(ILogger inner) : ILogger
{
    /// <inheritdoc/>
    public IDisposable? BeginScope<TState>(TState state)
        where TState : notnull => inner.BeginScope(state);

    /// <inheritdoc/>
    public bool IsEnabled(LogLevel logLevel)
    {
        try
        {
            return inner.IsEnabled(logLevel);
        }
        catch (Exception)
        {
            return false; // the failure cannot be logged
        }
    }

    /// <inheritdoc/>
    public void Log<TState>(LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter)
    {
        try
        {
            inner.Log(logLevel, eventId, state, exception, formatter);
        }
        catch (Exception)
        {
            // A logger failure cannot be logged.
        }
    }
}
