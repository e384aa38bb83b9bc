using Tsdb.Model.Samples;
using Tsdb.Storage.Files;
using Tsdb.Storage.Groups;
using Tsdb.Storage.State;
using Tsdb.Storage.StateFiles;
using Tsdb.Storage.StateFiles.Formats;

namespace Tsdb.Cluster.Upgrade;

/// <summary>Reads the rule groups of release 0.3.0. Calls block.</summary>
/// <remarks>The newest version in <see cref="RuleSeries"/> is authoritative. Since retention deletes it, each node has a copy in the file RULES.</remarks>
internal sealed class LegacyRules(GroupUpgradeHost host)
{
    private readonly string _path = Path.Combine(host.DataDirectory, RulesFile.Name);

    public StateRecord[] Read(CancellationToken cancellationToken)
    {
        StoredGroup[] saved = host.Files.TryReadWhole(_path) is { } bytes ? RulesFile.Decode(bytes, _path).Groups : []; // the engine reports corruption
        List<StoredGroup> groups = [.. saved.Where(group => host.FindTenant(group.Tenant) is not null)];
        var series = new RuleSeries(host.Reserved());
        foreach ((string tenant, Sample header) in series.ReadHeaders(cancellationToken))
        {
            if (series.Read(tenant, header, cancellationToken) is { } newest)
            {
                groups.RemoveAll(group => group.Tenant == tenant);
                groups.AddRange(newest);
            }
        }

        return [.. groups.Select(group => RuleRecords.Encode(host.IdOf(group.Tenant), group))];
    }

    /// <summary>Empties the file. Deleting it would count as a loss.</summary>
    public void Clear()
    {
        if (host.Files.TryReadWhole(_path)?.Length > RulesFile.Empty.Length)
        {
            StateFileTable.Find(RulesFile.Name)!.Replace(host.Files, host.DataDirectory, RulesFile.Empty);
        }
    }
}
