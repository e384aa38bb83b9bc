using Tsdb.Model.Errors;
using Tsdb.Storage.Head.Shards;

namespace Tsdb.Cluster.Following;

/// <summary>Rejects client writes on a node that is not the primary. Replicated writes bypass it.</summary>
internal sealed class WriteRejecter : IWriteQuorum
{
    private const string Reason = "This node is not the primary.";

    /// <inheritdoc/>
    public void ThrowIfTooFew() => throw new UnavailableException(Reason, TimeSpan.FromSeconds(1)) { IsFailover = true };

    /// <inheritdoc/>
    public Task WaitAsync(CancellationToken cancellationToken) => Task.FromException(InSyncReplicas.UnknownOutcome(Reason));
}
