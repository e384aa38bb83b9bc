using Tsdb.AspNetCore.Transport.Requests;
using Tsdb.Model.Labels;
using Tsdb.Server.Configuration;
using Tsdb.Storage.Groups;

namespace Tsdb.Server.Push;

/// <summary>The pushed groups of all tenants in memory. Each series belongs to one group. Not thread-safe.</summary>
internal sealed class GroupTable(PushOptions options)
{
    private readonly Dictionary<GroupId, PushedGroup> _groups = [];
    private readonly Dictionary<(string Tenant, LabelSet Series), LabelSet> _owners = [];
    private readonly Dictionary<string, long> _tenantBytes = [];
    private long _sizeBytes;

    /// <summary>The groups that exist.</summary>
    public IEnumerable<PushedGroup> All => _groups.Values;

    /// <summary>A group, which may not exist.</summary>
    public PushedGroup Find(GroupId id) => _groups.GetValueOrDefault(id) ?? PushedGroup.Absent(id);

    /// <summary>Checks that a group may replace its current version.</summary>
    /// <exception cref="RequestException">Another group has one of its series, or it would exceed a limit.</exception>
    public void Check(PushedGroup group)
    {
        (string tenant, LabelSet key) = group.Id;
        foreach (LabelSet series in group.Series.Keys)
        {
            if (_owners.TryGetValue((tenant, series), out LabelSet? owner) && owner != key)
            {
                throw Rejected($"The series {series} belongs to the group {owner}: push it there, or delete that group first.");
            }
        }

        // A push that adds nothing is accepted even after the limit was lowered.
        long growth = group.SizeBytes - Find(group.Id).SizeBytes;
        long limit = options.MaxBytesOf(tenant);
        bool isTenantFull = _tenantBytes.GetValueOrDefault(tenant) + growth > limit;
        if (growth > 0 && (isTenantFull || _sizeBytes + growth > options.MaxBytes))
        {
            throw Rejected(
                $"The pushed groups of {(isTenantFull ? "this tenant" : "all tenants")} would need more than {(isTenantFull ? limit : options.MaxBytes)} " +
                $"bytes (setting {PushSettings.MaxBytes.Key}). Delete obsolete groups: the query push_time_seconds lists them.");
        }
    }

    /// <summary>Adds, replaces or removes a group.</summary>
    public void Set(PushedGroup group)
    {
        (string tenant, LabelSet key) = group.Id;
        PushedGroup previous = Find(group.Id);
        foreach (LabelSet series in previous.Series.Keys)
        {
            _owners.Remove((tenant, series));
        }

        foreach (LabelSet series in group.Series.Keys)
        {
            _owners[(tenant, series)] = key;
        }

        long growth = group.SizeBytes - previous.SizeBytes;
        _sizeBytes += growth;
        _tenantBytes[tenant] = _tenantBytes.GetValueOrDefault(tenant) + growth;
        _groups.Remove(group.Id);
        if (group.Exists)
        {
            _groups.Add(group.Id, group);
        }
    }

    private static RequestException Rejected(string message) => new(StatusCodes.Status400BadRequest, message);
}
