namespace Tsdb.Server.Access;

/// <summary>Whom a route tells of, or acts on.</summary>
internal enum RouteScope
{
    /// <summary>Nobody: pages, probes, the program's version.</summary>
    Nobody,

    /// <summary>The tenant of the request.</summary>
    Tenant,

    /// <summary>The server, and so all tenants.</summary>
    Server,
}
