namespace Tsdb.Testing.Processes;

/// <summary>Reads the log of a running server. A process writes it from a queue, so a line can arrive after the response that caused it.</summary>
public static class ServerLog
{
    /// <summary>Waits until the log has a text.</summary>
    public static Task WaitForLogAsync(this ITestServer server, string text) => Eventually.HoldsAsync(
        () => Task.FromResult(server.Output.Contains(text, StringComparison.Ordinal)), Eventually.MaxWait, () => $"The log lacks \"{text}\":\n{server.Output}");
}
