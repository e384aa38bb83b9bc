using System.Net;
using System.Net.Security;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;

namespace Tsdb.Cluster.Consensus;

/// <summary>The options of a Raft voter.</summary>
internal sealed record VoterOptions
{
    /// <summary>The directory of the Raft log; created if missing.</summary>
    public required string DirectoryPath { get; init; }

    /// <summary>This member's cluster address, as <c>host:port</c>. Raft uses the next port.</summary>
    public required string MemberAddress { get; init; }

    /// <summary>The local Raft endpoint.</summary>
    public required IPEndPoint Listen { get; init; }

    /// <summary>True for the founding member, which starts as the only voter; others wait for the leader to add them. Ignored once a Raft log exists.</summary>
    public bool IsFounder { get; init; }

    /// <summary>A lower bound of the Raft term, so that no log of an earlier generation can win an election.</summary>
    public long MinTerm { get; init; }

    /// <summary>The TLS options for incoming Raft connections.</summary>
    public required SslServerAuthenticationOptions ServerTls { get; init; }

    /// <summary>The TLS options for outgoing Raft connections.</summary>
    public required SslClientAuthenticationOptions ClientTls { get; init; }

    /// <summary>Receives DotNext's log output.</summary>
    public ILoggerFactory LoggerFactory { get; init; } = NullLoggerFactory.Instance;
}
