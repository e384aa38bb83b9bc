namespace Tsdb.AspNetCore.Access;

/// <summary>Whose data a route reads or changes.</summary>
internal enum RouteScope
{
    /// <summary>No tenant data: pages, probes, the program's version.</summary>
    None,

    /// <summary>The tenant of the request.</summary>
    Tenant,

    /// <summary>The server, and so all tenants.</summary>
    Server,
}
