namespace Tsdb.EndToEnd.Tests.Examples;

/// <summary>Takes the place of <see cref="Console"/> in an example.</summary>
public sealed class ExampleConsole : IDisposable
{
    private readonly CancellationTokenSource _written = new();

    public StringWriter Out { get; } = new();

    public StringWriter Error { get; } = new();

    /// <summary>Canceled by the first line, to end an example that would print forever.</summary>
    public CancellationToken HasOutput => _written.Token;

    public void WriteLine(object? value)
    {
        Out.WriteLine(value);
        _written.Cancel();
    }

    public void Dispose() => _written.Dispose();
}
