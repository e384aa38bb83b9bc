using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Logging.Console;
using Tsdb.Model.Text;

namespace Tsdb.Server;

/// <summary>Wraps a console formatter and escapes control characters, because queries and names in log messages are untrusted.</summary>
/// <param name="inner">The wrapped single-line formatter, owned by this one.</param>
internal sealed class VisibleConsoleFormatter(ConsoleFormatter inner) : ConsoleFormatter(inner.Name), IDisposable
{
    /// <summary>Wraps the framework's simple formatter.</summary>
    public static void Use(IServiceCollection services)
    {
        ServiceDescriptor simple = services.Single(
            service => service.ServiceType == typeof(ConsoleFormatter) && service.ImplementationType?.Name == "SimpleConsoleFormatter");
        services.Remove(simple);
        services.AddSingleton<ConsoleFormatter>(
            provider => new VisibleConsoleFormatter((ConsoleFormatter)ActivatorUtilities.CreateInstance(provider, simple.ImplementationType!)));
    }

    /// <inheritdoc/>
    public override void Write<TState>(in LogEntry<TState> logEntry, IExternalScopeProvider? scopeProvider, TextWriter textWriter)
    {
        string message = logEntry.Formatter(logEntry.State, logEntry.Exception);
        string whole = logEntry.Exception is { } exception ? $"{message} {exception}" : message;
        string line = VisibleText.Of(whole.ReplaceLineEndings(" "));
        inner.Write(
            new LogEntry<string>(logEntry.LogLevel, logEntry.Category, logEntry.EventId, line, null, static (text, _) => text), scopeProvider, textWriter);
    }

    /// <inheritdoc/>
    public void Dispose() => (inner as IDisposable)?.Dispose();
}
