using Tsdb.Model.Errors;
using Tsdb.Storage.Head.Shards;

namespace Tsdb.Cluster.Following;

/// <summary>Refuses every write of a client, as another server takes them. What that one sends is written past this.</summary>
internal sealed class NoWrites : ICopies
{
    /// <inheritdoc/>
    public void ThrowIfTooFew() => throw new UnavailableException("Another server takes the writes now.", TimeSpan.FromSeconds(1)) { IsFailover = true };

    /// <inheritdoc/>
    public Task WaitAsync(CancellationToken cancellationToken) => Task.FromException(new UnavailableException(
        "Another server takes the writes now. Whether the write counts is not known: writing it again is harmless.", TimeSpan.FromSeconds(1))
    { IsFailover = true });
}
