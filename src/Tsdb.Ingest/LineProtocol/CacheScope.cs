using System.Runtime.InteropServices;
using System.Text;
using Tsdb.Ingest.SeriesKeys;
using Tsdb.Ingest.Writing;

namespace Tsdb.Ingest.LineProtocol;

/// <summary>Separates cache entries by what determines a series besides its line: database, policy, extra tags and catalog generation. Immutable.</summary>
internal sealed class CacheScope
{
    private const byte Separator = 0xFF; // does not occur in UTF-8

    /// <summary>Creates a scope.</summary>
    /// <param name="database">The value of the database label; empty for none.</param>
    /// <param name="policy">The value of the policy label; empty for none.</param>
    /// <param name="generation">The generation of the catalog.</param>
    /// <param name="isDerived">True for lines that are not relabeled.</param>
    /// <param name="extraTags">The tags that the request adds to each line.</param>
    /// <param name="isUnifiedDefault">True for the default database of a unified directory.</param>
    public CacheScope(
        string database, string policy = "", long generation = 0, bool isDerived = false, RequestLabels? extraTags = null, bool isUnifiedDefault = false)
    {
        IsUnifiedDefault = isUnifiedDefault;
        ExtraTags = extraTags ?? RequestLabels.None;
        (Database, Policy, Generation, IsDerived) = (database, policy, generation, isDerived);
        (DatabaseUtf8, PolicyUtf8) = (Encoding.UTF8.GetBytes(database), Encoding.UTF8.GetBytes(policy));
        Hash = KeyDigest.ScopeOf(
        [
            .. DatabaseUtf8, Separator, .. PolicyUtf8, .. ExtraTags.Key,
            .. MemoryMarshal.AsBytes<long>([generation, isDerived ? 1 : 0, isUnifiedDefault ? 1 : 0]),
        ]);
    }

    /// <summary>The scope without labels, before any change of the catalog.</summary>
    public static CacheScope None { get; } = new("");

    public string Database { get; }

    public bool IsUnifiedDefault { get; }

    /// <summary>True if the label <c>db</c>, or its absence, tells the database. A tag of that name would move its line to another, and is renamed.</summary>
    public bool ReservesDatabaseLabel => Database.Length > 0 || IsUnifiedDefault;

    public string Policy { get; }

    public long Generation { get; }

    public bool IsDerived { get; }

    public RequestLabels ExtraTags { get; }

    public byte[] DatabaseUtf8 { get; }

    public byte[] PolicyUtf8 { get; }

    /// <summary>The scope for <see cref="KeyDigest.Of"/>.</summary>
    public UInt128 Hash { get; }
}
