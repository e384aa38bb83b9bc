namespace Tsdb.AspNetCore.Access;

/// <summary>Which node of a cluster serves a route.</summary>
internal enum RouteForwarding
{
    /// <summary>The node that received the request.</summary>
    Never,

    /// <summary>Any node that holds data: a witness or a gateway forwards the request.</summary>
    ToDataNode,

    /// <summary>The primary. In a sharded cluster any data node, which routes the request's parts to the primaries.</summary>
    ToPrimary,

    /// <summary>The primary. In a sharded cluster that of the group which owns virtual shard 0, for work that needs a single place.</summary>
    ToHomePrimary,
}
