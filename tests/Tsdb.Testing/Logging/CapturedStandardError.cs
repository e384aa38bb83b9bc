namespace Tsdb.Testing.Logging;

/// <summary>Collects what the process writes to standard error until it is disposed. Its test must not run beside others.</summary>
public sealed class CapturedStandardError : IDisposable
{
    private readonly TextWriter _previous = Console.Error;
    private readonly StringWriter _text = new();

    /// <summary>Starts collecting.</summary>
    public CapturedStandardError() => Console.SetError(_text);

    /// <summary>The text so far.</summary>
    public string Text => _text.ToString();

    /// <inheritdoc/>
    public void Dispose()
    {
        Console.SetError(_previous);
        _text.Dispose();
    }
}
