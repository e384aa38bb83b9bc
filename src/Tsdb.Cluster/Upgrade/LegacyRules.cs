using Microsoft.Extensions.Logging;
using Tsdb.Model.Samples;
using Tsdb.Storage.Files;
using Tsdb.Storage.Groups;
using Tsdb.Storage.State;
using Tsdb.Storage.StateFiles;
using Tsdb.Storage.StateFiles.Formats;
using Tsdb.Storage.Threads;

namespace Tsdb.Cluster.Upgrade;

/// <summary>Stores rule groups as release 0.3.0 does. Not thread-safe. Goes in release 0.5.0.</summary>
/// <remarks>The newest version in <see cref="RuleSeries"/> is authoritative. Since retention deletes it, each node keeps a copy in the file RULES.</remarks>
internal sealed partial class LegacyRules(GroupUpgradeHost host)
{
    private readonly Dictionary<string, Sample> _versions = []; // the header that each tenant's groups were read from
    private readonly string _path = Path.Combine(host.DataDirectory, RulesFile.Name);
    private Dictionary<string, Sample> _headers = [];
    private StoredGroup[]? _groups;
    private StoredGroup[] _saved = [];

    /// <summary>Reads the groups. The home primary writes the expired versions again.</summary>
    public async Task<StateRecord[]> ReadAsync(CancellationToken cancellationToken)
    {
        StoredGroup[] groups = await DedicatedThread.RunAsync(() => Read(cancellationToken)).ConfigureAwait(false);
        foreach (IGrouping<string, StoredGroup> own in groups.GroupBy(group => group.Tenant))
        {
            if (!_versions.ContainsKey(own.Key) && host.IsHomePrimary())
            {
                await ReplaceAsync(own.Key, own, cancellationToken).ConfigureAwait(false);
            }
        }

        return [.. groups.Select(group => RuleRecords.Encode(host.IdOf(group.Tenant), group))];
    }

    /// <summary>Applies changes to the groups of a tenant, durably. A tenant that is being deleted gets an empty version, which overrides all files.</summary>
    public async Task WriteAsync(string tenant, StateRecord[] changes, CancellationToken cancellationToken)
    {
        StateRecord[] present = await ReadAsync(cancellationToken).ConfigureAwait(false);
        IEnumerable<StateRecord> next = present.Except(changes, StateRecord.ByKey).Concat(changes.Where(change => change.Value is not null));
        StoredGroup[] own = host.FindTenant(tenant) is null ? [] : [.. next.Select(RuleRecords.Decode).Where(group => group.Tenant == tenant)];
        await ReplaceAsync(tenant, own, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Empties the file. Deleting it would count as a loss.</summary>
    public void Clear()
    {
        (_groups, _saved) = (null, []);
        if (host.Files.TryReadWhole(_path)?.Length > RulesFile.Encode([]).Length)
        {
            Save([]);
        }
    }

    private async Task ReplaceAsync(string tenant, IEnumerable<StoredGroup> groups, CancellationToken cancellationToken)
    {
        long afterNs = Math.Max(host.NowNs, _headers.GetValueOrDefault(tenant).TimestampNs);
        await new RuleSeries(host.Reserved()).WriteAsync(tenant, RuleRecords.Sort(groups), afterNs, cancellationToken).ConfigureAwait(false);
        await DedicatedThread.RunAsync(() => Read(cancellationToken)).ConfigureAwait(false);
    }

    private StoredGroup[] Read(CancellationToken cancellationToken)
    {
        var series = new RuleSeries(host.Reserved());
        _headers = series.ReadHeaders(cancellationToken);
        _groups ??= _saved = host.Files.TryReadWhole(_path) is { } bytes ? RulesFile.Decode(bytes, _path).Groups : []; // the engine reports corruption
        foreach (string tenant in _headers.Keys.Union(_groups.Select(group => group.Tenant)))
        {
            Sample header = _headers.GetValueOrDefault(tenant);
            if (_versions.TryGetValue(tenant, out Sample known) && known == header)
            {
                continue;
            }

            _versions.Remove(tenant);
            if (header.Value > 0 && series.Read(tenant, header, cancellationToken) is { } own)
            {
                (_groups, _versions[tenant]) = ([.. _groups.Where(group => group.Tenant != tenant), .. own], header);
            }
            else if (host.FindTenant(tenant) is null)
            {
                _groups = [.. _groups.Where(group => group.Tenant != tenant)];
            }
        }

        try
        {
            if (!_groups.SequenceEqual(_saved))
            {
                Save(_groups);
            }
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            LogNotSaved(host.Log, _path, error.Message); // the samples are durable, and the next read retries
        }

        return _groups;
    }

    private void Save(StoredGroup[] groups)
    {
        StateFileTable.Find(RulesFile.Name)!.Replace(host.Files, host.DataDirectory, RulesFile.Encode(groups));
        _saved = groups;
    }

    [LoggerMessage(4, LogLevel.Warning, "Cannot save {Path}: {Reason}")]
    private static partial void LogNotSaved(ILogger logger, string path, string reason);
}
