namespace Tsdb.Server.Access;

/// <summary>Which node of a cluster serves a route.</summary>
internal enum RouteForwarding
{
    /// <summary>The node that received the request.</summary>
    Never,

    /// <summary>Any node that holds data: a witness or a gateway forwards the request.</summary>
    ToDataNode,

    /// <summary>The primary.</summary>
    ToPrimary,
}
