namespace Tsdb.Model.Operations;

/// <summary>Tells the developer about a likely mistake that is no reason to fail a call. Each text is reported once. Thread-safe.</summary>
/// <param name="log">Logs a warning; null if the application has no logger, to use standard error.</param>
internal sealed class Notices(Action<string>? log)
{
    private const int MaxTexts = 100;

    private readonly HashSet<string> _reported = []; // guarded by itself

    public void Report(string text)
    {
        lock (_reported)
        {
            if (_reported.Count == MaxTexts || !_reported.Add(text))
            {
                return;
            }
        }

        if (log is null)
        {
            Console.Error.WriteLine($"tsdb: {text}");
        }
        else
        {
            log(text);
        }
    }
}
