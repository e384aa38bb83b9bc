using System.Collections.Concurrent;
using System.Globalization;
using Tsdb.Cluster.Placement;
using Tsdb.Cluster.Tests.Placement;

namespace Tsdb.Cluster.Tests.Consensus;

/// <summary>Records, outside the voters, the maps that they report as committed, and checks them against the final state.</summary>
internal sealed class MapLedger
{
    private readonly ConcurrentDictionary<long, string> _digests = new();
    private readonly ConcurrentQueue<string> _faults = new();
    private readonly int[] _acknowledged = new int[1024];
    private readonly int[] _unknown = new int[1024];
    private long _lastVersion;

    /// <summary>How many changes were acknowledged.</summary>
    public int Count => _acknowledged.Sum();

    /// <summary>Records a map that a voter applied, as "VERSION DIGEST". Each version must have exactly one map.</summary>
    public void Learn(string map)
    {
        string[] parts = map.Split(' ');
        string known = _digests.GetOrAdd(long.Parse(parts[0], CultureInfo.InvariantCulture), parts[1]);
        if (known != parts[1])
        {
            _faults.Enqueue($"There are two maps of version {parts[0]}.");
        }
    }

    /// <summary>Records the response to a change of a virtual shard: the committed map, or null or "unknown" if the outcome is unknown.</summary>
    public void RecordResponse(int shard, string? map)
    {
        if (map is null or "unknown")
        {
            _unknown[shard]++;
            return;
        }

        Learn(map);
        long version = long.Parse(map.Split(' ')[0], CultureInfo.InvariantCulture);
        if (version <= _lastVersion)
        {
            _faults.Enqueue($"Map {version} was committed after map {_lastVersion}.");
        }

        _lastVersion = version;
        _acknowledged[shard]++;
    }

    /// <summary>Compares the last map with what was acknowledged.</summary>
    public void Check(ShardMap last)
    {
        uint first = A.Map(members: 3).Shards[0].Epoch;
        for (int shard = 0; shard < 1024; shard++)
        {
            long changes = last.Shards[shard].Epoch - first;
            if (changes < _acknowledged[shard] || changes > _acknowledged[shard] + _unknown[shard])
            {
                _faults.Enqueue($"Virtual shard {shard} was changed {changes} times; {_acknowledged[shard]} were acknowledged, {_unknown[shard]} unknown.");
            }
        }

        Assert.That(_faults, Is.Empty);
        Assert.That(last.Version, Is.GreaterThanOrEqualTo(_lastVersion));
    }
}
