using Tsdb.Cluster.Placement;

namespace Tsdb.Cluster.Discovery;

/// <summary>Sends short messages to other members. Safe for concurrent use.</summary>
internal interface IMemberLink
{
    /// <summary>Sends a message without waiting. Messages may be lost or reordered, so senders repeat them.</summary>
    /// <param name="to">The recipient, which may be known only from an incoming message.</param>
    /// <param name="kind">The message type.</param>
    /// <param name="body">The payload, which the caller must not modify afterwards.</param>
    void Send(MemberNumber to, MessageKind kind, ReadOnlyMemory<byte> body);
}
