using Tsdb.AspNetCore.Transport.Requests;
using Tsdb.Embedded;

namespace Tsdb.AspNetCore.Endpoints;

/// <summary>The database and retention policy that a bucket of the InfluxDB 2 API stands for.</summary>
/// <param name="Database">The database.</param>
/// <param name="Policy">The policy; null for the database's default policy.</param>
internal readonly record struct InfluxBucket(string Database, string? Policy)
{
    /// <summary>Reads the destination of a write from its URL, in the spelling of any version of InfluxDB.</summary>
    /// <exception cref="RequestException">The parameters contradict each other.</exception>
    public static async ValueTask<InfluxBucket> ReadAsync(HttpContext context, OpenDatabase open)
    {
        var parameters = RequestParameters.Of(context);
        (string? database, string? policy) = (parameters.Find("db") ?? parameters.Find("database"), parameters.Find("rp"));
        if (parameters.Find("database") is { } alias && alias != database)
        {
            throw RequestException.InvalidParameter("database", "it contradicts db");
        }

        if (parameters.Find("bucket") is not { } name)
        {
            return new InfluxBucket(database ?? "", policy);
        }

        (string split, string? named) = await open.Databases.SplitBucketAsync(name, context.RequestAborted);
        return (database is null || database == name || database == split) && (policy ?? named) == (named ?? policy)
            ? new InfluxBucket(split, named ?? policy)
            : throw RequestException.InvalidParameter("bucket", "it contradicts db or rp");
    }
}
