namespace Tsdb;

/// <summary>Tells the developer about a likely mistake that is no reason to fail a call. Each text is reported once. Thread-safe.</summary>
/// <param name="write">Writes a text where the developer sees it.</param>
internal sealed class Notices(Action<string> write)
{
    private const int MaxTexts = 100;

    private readonly HashSet<string> _reported = []; // guarded by itself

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

        write(text);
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
