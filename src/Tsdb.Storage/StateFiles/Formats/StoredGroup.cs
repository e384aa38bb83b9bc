namespace Tsdb.Storage.StateFiles.Formats;

/// <summary>A rule group of the ruler API.</summary>
/// <param name="Tenant">The name of its tenant.</param>
/// <param name="Namespace">Its namespace.</param>
/// <param name="Name">Its name.</param>
/// <param name="Yaml">The group in block style, with one line per scalar.</param>
internal sealed record StoredGroup(string Tenant, string Namespace, string Name, string Yaml)
{
    /// <summary>Omits the text, which may be long.</summary>
    public override int GetHashCode() => HashCode.Combine(Tenant, Namespace, Name);
}
