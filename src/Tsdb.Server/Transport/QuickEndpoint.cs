namespace Tsdb.Server.Transport;

/// <summary>Marks endpoints that may run on the socket event threads: they take no longer than a switch to the pool, or offload slow work themselves.</summary>
internal sealed class QuickEndpoint
{
    public static QuickEndpoint Instance { get; } = new();
}
