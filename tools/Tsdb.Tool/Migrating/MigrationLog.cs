using System.Collections.Concurrent;

namespace Tsdb.Tool.Migrating;

/// <summary>Prints each warning and error of a migration once. Safe for concurrent use.</summary>
internal sealed class MigrationLog(Action<string> print)
{
    private readonly ConcurrentDictionary<string, bool> _isError = new();

    public int ErrorCount => _isError.Count(message => message.Value);

    public void Warn(string message) => Add($"Warning: {message}", isError: false);

    /// <summary>Reports something that was not copied. The migration continues, and fails at its end.</summary>
    public void Fail(string message) => Add($"Error: {message}", isError: true);

    private void Add(string message, bool isError)
    {
        if (_isError.TryAdd(message, isError))
        {
            print(message);
        }
    }
}
