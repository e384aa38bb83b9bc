namespace Tsdb.Cluster.Transport;

/// <summary>The limits that both ends of a connection between nodes use.</summary>
internal static class MessageLimits
{
    /// <summary>The maximum message size: a WAL record of up to 16 MiB, plus its envelope.</summary>
    public const int MaxMessageBytes = 32 << 20;

    /// <summary>The HTTP/2 flow control window of one call.</summary>
    public const int WindowBytes = 4 << 20;

    /// <summary>The idle time before an HTTP/2 ping, and the timeout of that ping and of connecting.</summary>
    public static readonly TimeSpan KeepAlive = TimeSpan.FromSeconds(5);

    /// <summary>
    /// The idle time after which a connection without calls is closed. In a large cluster most are used only for gossip, and each costs traffic and memory.
    /// </summary>
    public static readonly TimeSpan IdleTimeout = TimeSpan.FromMinutes(1);
}
