using Microsoft.Extensions.Logging;
using Tsdb.Model.Errors;
using Tsdb.Storage.Retention;
using Tsdb.Storage.Schema;
using Tsdb.Storage.Tenants;

namespace Tsdb.Cluster.Catalogs;

/// <summary>Enforces the retention policies of a sharded cluster's catalog on this node, unless they went back in time. Safe for concurrent use.</summary>
internal sealed partial class PolicyFollower(CatalogClient client, StoredData stored, ILogger log)
{
    private readonly Lock _gate = new(); // guards the fields; taken before the state log's lock
    private long _started;
    private long _adopted; // the request whose reply is in force
    private bool _isHeld;

    /// <summary>Returns true if the policies in force are those of the catalog now, and this group has recorded that.</summary>
    public async Task<bool> RefreshAsync(CancellationToken cancellationToken)
    {
        try
        {
            long request = Interlocked.Increment(ref _started);
            byte[]? seen = PolicyRevisions.LastSeen(stored.State); // before the request, so that a slow reply does not look like a revert
            (SchemaState schema, byte[] revision) = await client.ReadPoliciesAsync(cancellationToken).ConfigureAwait(false);
            lock (_gate)
            {
                if (request > _adopted)
                {
                    _adopted = request;
                    Adopt(schema, revision, seen);
                }
            }

            return true;
        }
        catch (Exception failure) when (failure is UnavailableException or OperationCanceledException)
        {
            return false; // the last known durations still hide data
        }
    }

    private void Adopt(SchemaState schema, byte[] revision, byte[]? seen)
    {
        bool isHeld = PolicyRevisions.LastSeen(stored.State) is [] || (seen is not [] && !PolicyRevisions.Follows(revision, seen));
        if (isHeld && !_isHeld)
        {
            LogHeld(log);
        }

        _isHeld = isHeld;
        stored.Policies.Set(isHeld ? SchemaState.Empty : schema, isLocal: false);
        PolicyRevisions.Record(stored.State, isHeld ? [] : revision);
    }

    [LoggerMessage(12, LogLevel.Warning,
        "The retention policies are older than those that this shard group has seen, so they expire nothing here. "
        + "Correct them, then confirm them with `tsdb retention apply` on this group's primary.")]
    private static partial void LogHeld(ILogger logger);
}
