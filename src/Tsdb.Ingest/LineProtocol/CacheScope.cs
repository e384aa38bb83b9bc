using System.Text;
using Tsdb.Ingest.SeriesKeys;

namespace Tsdb.Ingest.LineProtocol;

/// <summary>Separates cache entries by database, since the request's database becomes a label. Immutable.</summary>
internal sealed class CacheScope
{
    private CacheScope(string database)
    {
        Database = Encoding.UTF8.GetBytes(database);
        Hash = KeyDigest.ScopeOf(Database);
    }

    /// <summary>The scope of requests without a database label.</summary>
    public static CacheScope None { get; } = new("");

    /// <summary>The value of the <c>db</c> label as UTF-8; empty when there is none.</summary>
    public byte[] Database { get; }

    /// <summary>The scope for <see cref="KeyDigest.Of"/>.</summary>
    public UInt128 Hash { get; }

    /// <summary>The scope of a request whose database is <paramref name="database"/>, null or empty for none.</summary>
    public static CacheScope Of(string? database) => string.IsNullOrEmpty(database) ? None : new CacheScope(database);
}
