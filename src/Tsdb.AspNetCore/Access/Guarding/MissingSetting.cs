namespace Tsdb.AspNetCore.Access.Guarding;

/// <summary>What the operator would have to configure to admit a request.</summary>
internal enum MissingSetting
{
    /// <summary>Who may call, other than the programs of this machine.</summary>
    Access,

    /// <summary>The host name that the request uses.</summary>
    HostName,

    /// <summary>The tenant that the request names.</summary>
    Tenant,

    /// <summary>An application's option for the route.</summary>
    RouteOption,
}
