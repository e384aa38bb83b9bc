using System.Text;
using Tsdb.Ingest.SeriesKeys;
using Tsdb.Model.Labels;
using Tsdb.Model.Schema;

namespace Tsdb.Ingest.Writing;

/// <summary>The labels that the parameters of a request give to each of its series. Immutable.</summary>
internal sealed class RequestLabels
{
    private const byte Separator = CanonicalLabels.Terminator; // never occurs in a label

    private readonly byte[] _database;
    private readonly byte[] _defaultPolicy;

    /// <summary>Combines the parameters.</summary>
    /// <param name="extra">Labels that override those of the same name. An empty value removes one.</param>
    /// <param name="database">The value of the database label; empty for none.</param>
    /// <param name="policy">The value of the policy label; empty for none.</param>
    /// <param name="namesPolicy">False if the policy is only the default one.</param>
    public RequestLabels(IEnumerable<Label> extra, string database = "", string policy = "", bool namesPolicy = false)
    {
        if (database.Length > 0)
        {
            extra = extra
                .Select(label => label.Name == SchemaNames.DatabaseLabel && label.Value != database
                    ? new Label(SchemaNames.RenamedDatabaseLabel, label.Value)
                    : label)
                .Append(new Label(SchemaNames.DatabaseLabel, database));
        }

        All = [.. extra.Union(policy.Length > 0 || namesPolicy ? [new Label(SchemaNames.PolicyLabel, policy)] : [])];
        Utf8 = [.. All.Select(label => (Encoding.UTF8.GetBytes(label.Name), Encoding.UTF8.GetBytes(label.Value)))];
        _database = Encoding.UTF8.GetBytes(database);
        _defaultPolicy = namesPolicy ? [] : Encoding.UTF8.GetBytes(policy);
        Key = [.. _database, .. _defaultPolicy, .. Utf8.SelectMany(label => (byte[])[Separator, .. label.Name, Separator, .. label.Value])];
        Scope = KeyDigest.ScopeOf(Key);
    }

    public static RequestLabels None { get; } = new([]);

    public IReadOnlyList<Label> All { get; }

    public (byte[] Name, byte[] Value)[] Utf8 { get; }

    /// <summary>Separates the cache entries of requests with different parameters; empty without labels.</summary>
    public byte[] Key { get; }

    /// <summary>The hash of <see cref="Key"/>.</summary>
    public UInt128 Scope { get; }

    /// <summary>Returns false if a label of a series is overridden. One that is kept may be renamed.</summary>
    public bool Keeps(scoped ref ReadOnlySpan<byte> name, scoped ReadOnlySpan<byte> value)
    {
        if (_database.Length > 0 && name.SequenceEqual("db"u8) && !value.SequenceEqual(_database))
        {
            name = "exported_db"u8;
        }

        // Only a policy that the request names replaces that of a series. With a default policy, the label is reported as a duplicate.
        return !Contains(name) || (_defaultPolicy.Length > 0 && name.SequenceEqual("__rp__"u8) && !value.SequenceEqual(_defaultPolicy));
    }

    public bool Contains(ReadOnlySpan<byte> name)
    {
        foreach ((byte[] own, _) in Utf8)
        {
            if (name.SequenceEqual(own))
            {
                return true;
            }
        }

        return false;
    }
}
