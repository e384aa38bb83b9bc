using System.Collections.Immutable;
using Tsdb.Model.Errors;
using Tsdb.Model.Files;
using Tsdb.Model.Samples;
using Tsdb.Model.Time;
using Tsdb.Server.Clustering;
using Tsdb.Server.Configuration;
using Tsdb.Server.Hosting;
using Tsdb.Server.Tenants;
using Tsdb.Storage.StateFiles;
using Tsdb.Storage.StateFiles.Formats;
using Tsdb.Storage.Threads;

namespace Tsdb.Server.Ruler;

/// <summary>The groups of the ruler API. The home primary changes them, and every data node reads them. Safe for concurrent use.</summary>
/// <remarks>
/// The newest version in <see cref="RuleSeries"/> is authoritative. Since retention deletes it eventually, each node keeps a copy in the file RULES, from
/// which the home primary then writes it again.
/// </remarks>
internal sealed partial class RuleStore(
    DatabaseHost host, IClusterHost cluster, TenantTable tenants, ServerOptions options, IFileSystem files, TimeProvider time, ILogger<RuleStore> log)
    : IDisposable
{
    private readonly SemaphoreSlim _gate = new(1); // guards the fields below, except reads of _groups
    private readonly Dictionary<string, Sample> _versions = []; // the header that each tenant's groups were read from
    private volatile ImmutableDictionary<string, StoredGroup[]>? _groups;
    private bool _isUnsaved;

    /// <summary>The groups by tenant, sorted by namespace and name; null until they were read. An array is replaced when it changes.</summary>
    public ImmutableDictionary<string, StoredGroup[]>? Current => _groups;

    private string FilePath => Path.Combine(options.DataDirectory, RulesFile.Name);

    /// <summary>Reads the changes that other nodes have made.</summary>
    /// <exception cref="UnavailableException">The database or a shard group is unavailable.</exception>
    public Task RefreshAsync(CancellationToken cancellationToken) => LockedAsync(
        async (series, headers) =>
        {
            foreach ((string tenant, StoredGroup[] groups) in _groups!.Where(entry => !_versions.ContainsKey(entry.Key) && cluster.AcceptsWrites))
            {
                await WriteAsync(series, headers, tenant, groups, cancellationToken);
            }
        },
        cancellationToken);

    /// <summary>Changes the groups of a tenant, durably. Only the home primary may call it.</summary>
    public Task ChangeAsync(string tenant, Func<StoredGroup[], IEnumerable<StoredGroup>> change, CancellationToken cancellationToken) => LockedAsync(
        async (series, headers) =>
        {
            StoredGroup[] groups =
            [
                .. change(_groups!.GetValueOrDefault(tenant, []))
                    .OrderBy(group => group.Namespace, StringComparer.Ordinal).ThenBy(group => group.Name, StringComparer.Ordinal),
            ];
            await WriteAsync(series, headers, tenant, groups, cancellationToken);
            if (cluster is { IsSharded: true, AcceptsWrites: false })
            {
                throw new UnavailableException("Another node has taken over the rules, and may have missed this change.", TimeSpan.FromSeconds(1))
                {
                    IsFailover = true,
                };
            }
        },
        cancellationToken);

    /// <summary>Stores an empty version for a deleted tenant, so that no node's copy passes its groups to a later tenant of that name.</summary>
    public Task DeleteTenantAsync(string tenant, CancellationToken cancellationToken) =>
        options.Monitoring.HasRulesApi || files.FileExists(FilePath) ? ChangeAsync(tenant, _ => [], cancellationToken) : Task.CompletedTask;

    /// <inheritdoc/>
    public void Dispose() => _gate.Dispose();

    private static ImmutableDictionary<string, StoredGroup[]> With(ImmutableDictionary<string, StoredGroup[]> all, string tenant, StoredGroup[] groups) =>
        groups.SequenceEqual(all.GetValueOrDefault(tenant, [])) ? all : groups.Length == 0 ? all.Remove(tenant) : all.SetItem(tenant, groups);

    private async Task LockedAsync(Func<RuleSeries, Dictionary<string, Sample>, Task> work, CancellationToken cancellationToken)
    {
        await _gate.WaitAsync(cancellationToken);
        try
        {
            var series = new RuleSeries(host.DataOf(host.Database.Storage.Tenant(TenantEntry.ReservedId)));
            await work(series, await DedicatedThread.RunAsync(() => Read(series, cancellationToken)));
            await (_isUnsaved ? DedicatedThread.RunAsync(Save) : Task.CompletedTask);
        }
        finally
        {
            _gate.Release();
        }
    }

    private Dictionary<string, Sample> Read(RuleSeries series, CancellationToken cancellationToken)
    {
        Dictionary<string, Sample> headers = series.ReadHeaders(cancellationToken);
        ImmutableDictionary<string, StoredGroup[]> before = _groups ?? ReadFile();
        ImmutableDictionary<string, StoredGroup[]> all = before.RemoveRange(before.Keys.Where(tenant => tenants.Find(tenant) is null));
        var versions = new Dictionary<string, Sample>();
        foreach ((string tenant, Sample header) in headers.Where(entry => tenants.Find(entry.Key) is not null))
        {
            if (_versions.GetValueOrDefault(tenant) == header)
            {
                versions[tenant] = header;
            }
            else if (series.Read(tenant, header, cancellationToken) is { } groups)
            {
                (versions[tenant], all) = (header, With(all, tenant, groups));
            }
        }

        _versions.Clear();
        versions.ToList().ForEach(version => _versions.Add(version.Key, version.Value));
        (_groups, _isUnsaved) = (all, _isUnsaved || all != before);
        return headers;
    }

    private async Task WriteAsync(
        RuleSeries series, Dictionary<string, Sample> headers, string tenant, StoredGroup[] groups, CancellationToken cancellationToken)
    {
        long afterNs = Math.Max(Timestamps.FromDateTimeOffset(time.GetUtcNow()), headers.GetValueOrDefault(tenant).TimestampNs);
        _versions[tenant] = await series.WriteAsync(tenant, groups, afterNs, cancellationToken);
        ImmutableDictionary<string, StoredGroup[]> all = With(_groups!, tenant, groups);
        (_isUnsaved, _groups) = (_isUnsaved || all != _groups, all);
    }

    private ImmutableDictionary<string, StoredGroup[]> ReadFile()
    {
        (StoredGroup[] groups, bool isIntact) = files.FileExists(FilePath) ? RulesFile.Decode(files.ReadWhole(FilePath), FilePath) : ([], true);
        if (!isIntact)
        {
            LogCorrupt(log, FilePath);
            _isUnsaved = true;
        }

        return groups.GroupBy(group => group.Tenant).ToImmutableDictionary(tenant => tenant.Key, tenant => tenant.ToArray());
    }

    // The change is durable in the series, so a failure is retried by the next refresh.
    private void Save()
    {
        try
        {
            StateFileTable.Find(RulesFile.Name)!.Replace(files, options.DataDirectory, RulesFile.Encode(_groups!.Values.SelectMany(groups => groups)));
            _isUnsaved = false;
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            LogNotSaved(log, FilePath, error.Message);
        }
    }

    [LoggerMessage(1, LogLevel.Warning, "{Path} is corrupt. Rule groups that have not changed within the retention period may be missing")]
    private static partial void LogCorrupt(ILogger logger, string path);

    [LoggerMessage(2, LogLevel.Warning, "Cannot save {Path}: {Reason}")]
    private static partial void LogNotSaved(ILogger logger, string path, string reason);
}
