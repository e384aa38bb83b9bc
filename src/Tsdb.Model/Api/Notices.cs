namespace Tsdb;

/// <summary>Tells the developer about a likely mistake that is no reason to fail a call. Each text is reported once. Thread-safe.</summary>
/// <param name="log">Logs a warning; null if the application has no logger, to use standard error.</param>
internal sealed class Notices(Action<string>? log)
{
    private const int MaxTexts = 100;

    private readonly HashSet<string> _reported = []; // guarded by itself

    /// <summary>Writes a message of an application that has no logger.</summary>
    public static void WriteToStandardError(string text) => Console.Error.WriteLine($"tsdb: {text}");

    public void Report(string text) => Report(text, topic: text);

    /// <summary>Reports only the first text of a topic. Texts that quote values would otherwise use up the limit.</summary>
    public void Report(string text, string topic)
    {
        lock (_reported)
        {
            if (_reported.Count == MaxTexts || !_reported.Add(topic))
            {
                return;
            }
        }

        (log ?? WriteToStandardError)(text);
    }

    /// <summary>Reports the hints of a result, which most programs never read, and returns it.</summary>
    public TsdbTableResult ReportHintsOf(TsdbTableResult result)
    {
        foreach (string hint in result.Hints)
        {
            Report(hint);
        }

        return result;
    }
}
