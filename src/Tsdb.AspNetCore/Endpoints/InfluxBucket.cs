using Tsdb.AspNetCore.Transport.Requests;
using Tsdb.Embedded;
using Tsdb.Model.Schema;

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

        InfluxBucket bucket = await ResolveAsync(name, open, context.RequestAborted);
        return (database is null || database == name || database == bucket.Database) && (policy ?? bucket.Policy) == (bucket.Policy ?? policy)
            ? bucket with { Policy = bucket.Policy ?? policy }
            : throw RequestException.InvalidParameter("bucket", "it contradicts db or rp");
    }

    /// <summary>Splits <c>database/policy</c>, as InfluxDB 1.8 does, if the policy is empty or exists. Any other bucket is a database.</summary>
    /// <remarks>
    /// Buckets such as <c>home/kitchen</c> and <c>home/garage</c> must not overwrite each other. A name that is already listed stays whole too, so that the
    /// series which release 0.2.0 stored under it continue.
    /// </remarks>
    /// <param name="name">The bucket.</param>
    /// <param name="open">The tenant's data.</param>
    /// <param name="cancellationToken">Cancels the wait for a sharded cluster's schema.</param>
    public static async ValueTask<InfluxBucket> ResolveAsync(string name, OpenDatabase open, CancellationToken cancellationToken)
    {
        await open.Data.Schema.BeginWriteAsync(cancellationToken); // the writers' copy can be read without blocking
        int slash = name.IndexOf('/', StringComparison.Ordinal);
        if (slash <= 0 || open.Data.Databases.Contains(name))
        {
            return new InfluxBucket(name, null);
        }

        (string database, string policy) = (name[..slash], name[(slash + 1)..]);
        DatabaseSchema schema = open.Data.Schema.ReadCached(open.IsLabel(database) ? database : "");
        return policy.Length == 0 ? new InfluxBucket(database, null)
            : schema.FindPolicy(open.IsLabel(database) ? "" : PolicyEntry.OwnerFor(database), policy) is not null ? new InfluxBucket(database, policy)
            : new InfluxBucket(name, null);
    }
}
