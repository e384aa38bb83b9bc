using Microsoft.Extensions.Logging;

namespace Tsdb.Testing.Logging;

/// <summary>Returns the same <see cref="ListLogger"/> for every category. Thread-safe.</summary>
public sealed class ListLoggerFactory : ILoggerFactory
{
    /// <summary>The shared logger.</summary>
    public ListLogger Logger { get; } = new();

    /// <inheritdoc/>
    public void AddProvider(ILoggerProvider provider) => throw new NotSupportedException("This factory does not support providers.");

    /// <inheritdoc/>
    public ILogger CreateLogger(string categoryName) => Logger;

    /// <inheritdoc/>
    public void Dispose()
    {
    }
}
