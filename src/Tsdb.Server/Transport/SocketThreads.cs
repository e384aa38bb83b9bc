namespace Tsdb.Server.Transport;

/// <summary>Runs socket continuations inline on the socket event threads, instead of waking a pool thread for each request.</summary>
/// <remarks>See decision 0023. If it is off, as in a process that has already used sockets, only latency is affected.</remarks>
internal static class SocketThreads
{
    // The runtime reads it once, before the first socket. There is no other way to configure it.
    private const string InlineCompletions = "DOTNET_SYSTEM_NET_SOCKETS_INLINE_COMPLETIONS";

    /// <summary>Enables inline completions unless the environment sets the variable. Call it before any socket is opened.</summary>
    public static void EnableInlineCompletions()
    {
        if (Environment.GetEnvironmentVariable(InlineCompletions) is null)
        {
            Environment.SetEnvironmentVariable(InlineCompletions, "1");
        }
    }
}
