using Tsdb.Model.Errors;
using Tsdb.Storage.Head.Shards;

namespace Tsdb.Storage.Tests.Replication;

/// <summary>Rejects every write of a client.</summary>
internal sealed class TooFewReplicas : IWriteQuorum
{
    public void ThrowIfTooFew() => throw new UnavailableException("Not enough in-sync replicas.", TimeSpan.FromSeconds(1));

    public Task WaitAsync(CancellationToken cancellationToken) => Task.FromException(new AssertionException("A rejected write must not wait."));
}
