namespace Tsdb.AspNetCore.Endpoints.Influx;

/// <summary>The identity reported to Influx clients, some of which choose their protocol by it.</summary>
internal static class InfluxIdentity
{
    /// <summary>The emulated InfluxDB version: 1.8 has the write endpoints of both 1 and 2.</summary>
    public const string Version = "1.8.10";

    /// <summary>The ID of the only organization. If the client sends an ID, such as that of its former InfluxDB, it is echoed.</summary>
    public static string OrganizationId(HttpRequest request) =>
        (request.RouteValues["orgID"] as string ?? request.Query["orgID"].ToString()) is { Length: > 0 } id ? id : "0000000000000001";
}
