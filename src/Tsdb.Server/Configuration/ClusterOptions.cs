using System.Net;
using Tsdb.Embedded.Configuration;
using Tsdb.Storage.Files;

namespace Tsdb.Server.Configuration;

/// <summary>Cluster settings. A server with none of them is standalone.</summary>
/// <param name="Listen">The address for node-to-node traffic; null for a standalone server, and until a member's stored or default address is applied.</param>
/// <param name="Follow">The node to replicate from, <c>https://HOST:PORT</c>; null for none.</param>
/// <param name="Token">The join token; null for none.</param>
internal sealed record ClusterOptions(IPEndPoint? Listen, Uri? Follow, string? Token)
{
    private const string None = "none";

    /// <summary>The address of a member that has none in its flags or its data directory.</summary>
    public static IPEndPoint DefaultListen => new(IPAddress.Any, 9202);

    /// <summary>The address at which other nodes reach this one, with port 0 for that of <see cref="Listen"/>; null to derive it.</summary>
    public DnsEndPoint? Advertise { get; init; }

    /// <summary>How many nodes must have joined a new cluster before it serves.</summary>
    public int InitialNodes { get; init; } = (int)Settings.ClusterInitialNodes.Default;

    /// <summary>True if <see cref="InitialNodes"/> is not just the default.</summary>
    public bool StatesInitialNodes { get; private init; }

    /// <summary>True to bootstrap a new cluster with automatic failover.</summary>
    public bool IsFirst { get; private init; }

    /// <summary>A member of an existing cluster to join; null for none.</summary>
    public Uri? Join { get; private init; }

    /// <summary>The secret that replaces join tokens; null for none.</summary>
    public string? JoinSecret { get; private init; }

    /// <summary>True for a witness, which votes but stores no samples.</summary>
    public bool IsWitness { get; init; }

    /// <summary>The shard group to join or create; null for the first.</summary>
    public string? Group { get; private init; }

    /// <summary>The bytes per second of stored samples that the node sends for moves.</summary>
    public long MoveBytesPerSecond { get; private init; } = ShardingSettings.MoveRate.Default;

    /// <summary>The node's failure domain.</summary>
    public string Zone { get; init; } = "";

    /// <summary>The minimum number of in-sync replicas for a write; null to derive it from the cluster size.</summary>
    public int? MinCopies { get; init; }

    /// <summary>True if the flags or the data directory make this node a member of a cluster with automatic failover.</summary>
    public bool IsMember { get; init; }

    /// <summary>Reads the cluster settings.</summary>
    /// <exception cref="SettingException">The settings are inconsistent, or OpenSSL, which node-to-node TLS needs, is missing.</exception>
    public static ClusterOptions Read(SettingReader reader)
    {
        bool isFirst = reader.Get(Settings.ClusterInit);
        Uri? join = reader.Get(Settings.ClusterJoin);
        long minCopies = reader.Get(Settings.ClusterMinCopies);
        var options = new ClusterOptions(reader.Get(Settings.ClusterListen), reader.Get(Settings.Follow), reader.Get(Settings.ClusterToken))
        {
            IsMember = isFirst || join is not null,
            IsFirst = isFirst,
            InitialNodes = (int)reader.Get(Settings.ClusterInitialNodes),
            StatesInitialNodes = reader.IsSet(Settings.ClusterInitialNodes),
            Advertise = reader.Get(Settings.ClusterAdvertise),
            Join = join,
            JoinSecret = reader.Get(AccessSettings.JoinSecret),
            IsWitness = reader.Get(Settings.ClusterWitness),
            Group = reader.Get(ShardingSettings.Group),
            MoveBytesPerSecond = reader.Get(ShardingSettings.MoveRate),
            Zone = reader.Get(Settings.ClusterZone),
            MinCopies = minCopies == 0 ? null : (int)minCopies,
        };
        return options switch
        {
            { Follow: not null, Listen: null, IsMember: false } => throw new SettingException(
                $"{Settings.Follow.Option} requires {Settings.ClusterListen.Option}, the address for connections from other nodes, such as 0.0.0.0:9202."),
            { IsFirst: true, Join: not null } => throw new SettingException(
                $"{Settings.ClusterInit.Option} creates a cluster, and {Settings.ClusterJoin.Option} joins an existing one: specify only one of them."),
            { Follow: not null, IsMember: true } => throw new SettingException(
                $"{Settings.Follow.Option} starts a standby, and cannot be combined with {Settings.ClusterInit.Option} or {Settings.ClusterJoin.Option}."),
            { IsWitness: true, Join: null } => throw new SettingException($"{Settings.ClusterWitness.Option} requires {Settings.ClusterJoin.Option}."),
            { Group: not null, IsMember: false } => throw new SettingException(
                $"{ShardingSettings.Group.Option} requires {Settings.ClusterJoin.Option} or {Settings.ClusterInit.Option}."),
            { Group: not null, IsWitness: true } => throw new SettingException(
                $"A witness stores no samples, and belongs to no shard group: omit {ShardingSettings.Group.Option} or {Settings.ClusterWitness.Option}."),
            { Token: not null, Follow: null, Join: null } => throw new SettingException(
                $"{Settings.ClusterToken.Option} requires the node that issued the token: {Settings.Follow.Option} or {Settings.ClusterJoin.Option}."),
            { Listen: not null } or { IsMember: true } when OpenSsl.WhyNot($"https://{options.Listen ?? DefaultListen}") is { } reason =>
                throw new SettingException($"{Settings.ClusterListen.Option}: {reason}"),
            _ => options,
        };
    }

    /// <summary>Reads an address to listen on, <c>0.0.0.0:9202</c>; null for <c>none</c>.</summary>
    public static bool TryParseListen(string text, out IPEndPoint? endpoint)
    {
        endpoint = null;
        if (text == None)
        {
            return true;
        }

        if (text.Contains('/', StringComparison.Ordinal) || !ListenAddress.TryParse(text, out ListenAddress? address))
        {
            return false;
        }

        endpoint = new IPEndPoint(address.Address ?? IPAddress.Loopback, address.Port);
        return true;
    }

    /// <summary>Reads <c>HOST</c> or <c>HOST:PORT</c>; null for <c>none</c>. An IPv6 address needs brackets only before a port.</summary>
    public static bool TryParseAdvertise(string text, out DnsEndPoint? address)
    {
        const int httpsPort = 443; // a URL omits it, but a member's address needs a port
        address = null;
        string authority = !text.StartsWith('[') && Uri.CheckHostName(text) == UriHostNameType.IPv6 ? $"[{text}]" : text;
        bool hasPort = authority.LastIndexOf(':') > authority.LastIndexOf(']');
        if (text != None && TryParseNode(hasPort ? authority : $"{authority}:{DefaultListen.Port}", out Uri? node)
            && node is { Port: not (httpsPort or IPEndPoint.MaxPort), Host: not ("0.0.0.0" or "[::]") })
        {
            address = new DnsEndPoint(node.Host, hasPort ? node.Port : 0);
        }

        return address is not null || text == None;
    }

    /// <summary>Reads a node's address, <c>HOST:PORT</c>; null for <c>none</c>.</summary>
    public static bool TryParseNode(string text, out Uri? node)
    {
        node = null;
        return text == None
            || (!text.Contains('/', StringComparison.Ordinal) && Uri.TryCreate("node://" + text, UriKind.Absolute, out Uri? url)
                && url is { Port: > 0, Host.Length: > 0, UserInfo.Length: 0, Query.Length: 0, Fragment.Length: 0 }
                && Uri.TryCreate($"https://{url.Host}:{url.Port}", UriKind.Absolute, out node));
    }
}
