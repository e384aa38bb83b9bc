using DotNext.IO;
using DotNext.Net.Cluster.Consensus.Raft.Membership;
using DotNext.Net.Cluster.Consensus.Raft.StateMachine;
using Tsdb.Cluster.Placement;

namespace Tsdb.Cluster.Consensus;

/// <summary>The Raft state machine. Each log entry is a complete shard map, which is applied only if its version succeeds the current one.</summary>
/// <remarks>
/// Entries are complete maps rather than changes, so that no member has to interpret an operation of a newer release, and a snapshot is just the map. An entry
/// derived from a map that another leader had already replaced is skipped, on every member alike.
/// </remarks>
internal sealed class MapStateMachine : IStateMachine
{
    private const long EntriesPerSnapshot = 100; // 1.2 MB of Raft log; an idle cluster writes no entries

    private readonly MapSnapshotFile _file;
    private readonly IClusterConfigurationStorage _voters;
    private readonly LatestMap _latest;
    private volatile MapSnapshot? _snapshot;
    private volatile ShardMap _map = ShardMap.Empty;

    /// <summary>Loads the stored snapshot.</summary>
    /// <param name="file">Stores snapshots.</param>
    /// <param name="voters">Stores the Raft configuration.</param>
    /// <param name="latest">Receives each committed map.</param>
    public MapStateMachine(MapSnapshotFile file, IClusterConfigurationStorage voters, LatestMap latest)
    {
        (_file, _voters, _latest) = (file, voters, latest);
        _snapshot = file.Read();
        if (_snapshot is { } snapshot)
        {
            Apply(ShardMapFormat.Read(snapshot.Map, "the shard map snapshot"));
        }
    }

    /// <summary>The last committed map that this member has applied.</summary>
    public ShardMap Map => _map;

    /// <inheritdoc/>
    public ISnapshot? Snapshot => _snapshot;

    /// <inheritdoc/>
    public async ValueTask<long> ApplyAsync(LogEntry entry, CancellationToken token)
    {
        byte[] bytes = await entry.ToByteArrayAsync(token: token).ConfigureAwait(false);
        if (entry.IsConfiguration && bytes.Length > 0)
        {
            // DotNext saves configuration entries itself, except those it replays at startup, when its configuration storage is not attached yet.
            await _voters.SaveConfigurationAsync(entry, entry.Index, token).ConfigureAwait(false);
        }
        else if (bytes.Length > 0)
        {
            ShardMap map = ShardMapFormat.Read(bytes, "the Raft log");
            bool isNext = entry.IsSnapshot || map.Version == _map.VersionOfSuccessor(map);
            if (isNext)
            {
                Apply(map);
            }

            if (entry.Context is Proposal decision)
            {
                decision.IsApplied = isNext;
            }
        }

        if (entry.IsSnapshot || entry.Index - (_snapshot?.Index ?? 0) >= EntriesPerSnapshot)
        {
            var snapshot = new MapSnapshot(entry.Index, entry.Term, ShardMapFormat.Write(_map));
            _file.Write(snapshot);
            _snapshot = snapshot; // publish only once durable, since the log then drops the entries it covers
        }

        return entry.Index;
    }

    /// <inheritdoc/>
    public ValueTask ReclaimGarbageAsync(long watermark, CancellationToken token) => ValueTask.CompletedTask; // each snapshot overwrites the previous one

    private void Apply(ShardMap map)
    {
        _map = map;
        _latest.TryUpdate(map);
    }
}
