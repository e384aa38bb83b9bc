using Tsdb.AspNetCore.Transport.Requests;

namespace Tsdb.Server.Transport;

/// <summary>The headers in which Flight SQL clients name a database, as InfluxDB 3 reads them.</summary>
internal static class DatabaseHeaders
{
    /// <summary>The header that names a retention policy.</summary>
    public const string Policy = "rp";

    /// <summary>The header with the type under which an ODBC driver expects tables.</summary>
    public const string TableType = "x-influxdata-base-table-type";

    public static IReadOnlyList<string> Names { get; } = ["database", "bucket", "bucket-name", "iox-namespace-name"];

    /// <summary>Returns the database; null if there is none.</summary>
    /// <exception cref="RequestException">The headers disagree.</exception>
    public static string? Find(HttpRequest request)
    {
        string?[] databases = [.. Names.SelectMany(name => request.Headers[name]).Where(value => !string.IsNullOrEmpty(value)).Distinct()];
        return databases.Length <= 1
            ? databases.FirstOrDefault()
            : throw new RequestException(StatusCodes.Status400BadRequest, $"The headers name several databases: {string.Join(", ", databases)}.");
    }
}
