using System.Collections.Concurrent;
using Google.Protobuf;
using Tsdb.Model.Placement;
using Tsdb.Model.Reading;
using Tsdb.Storage.Threads;

namespace Tsdb.Cluster.Reading;

/// <summary>The read points that this node keeps for the statements of coordinators; see <see cref="ClusterReadPoint"/>. Safe for concurrent use.</summary>
internal sealed class HeldReadPoints
{
    private readonly ConcurrentDictionary<ByteString, Held> _byId = [];

    /// <summary>Responds to the call that has taken a read point, and lets other reads find that until the call is canceled.</summary>
    /// <param name="id">Its ID.</param>
    /// <param name="held">The read point, which the caller disposes afterward.</param>
    /// <param name="respond">Sends the whole response.</param>
    /// <param name="cancellationToken">Ends the call.</param>
    public async Task KeepAsync(ByteString id, Held held, Func<Task> respond, CancellationToken cancellationToken)
    {
        try
        {
            _byId[id] = held;
            await respond().ConfigureAwait(false);
            await Task.Delay(Timeout.Infinite, cancellationToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
        finally
        {
            _byId.TryRemove(KeyValuePair.Create(id, held));
        }
    }

    /// <summary>Returns a read point, which the caller disposes; null if there is none, or it is from before some of the shards have moved here.</summary>
    public Held? Find(ByteString id, ShardSet shards) =>
        !id.IsEmpty && _byId.TryGetValue(id, out Held? held) && held.HasAll(shards) && held.TryShare() ? held : null;

    /// <param name="point">The read point, which the last user disposes.</param>
    /// <param name="shards">The virtual shards of which it has all samples.</param>
    /// <param name="hasNoOthers">True if it has no series of other virtual shards.</param>
    internal sealed class Held(IReadPoint? point, ShardSet shards, bool hasNoOthers) : IDisposable
    {
        private readonly ReferenceCount _users = new();

        public IReadPoint? Point => point;

        public bool HasAll(ShardSet read) => read.Except(shards).Count == 0 && read.Placement.Equals(shards.Placement);

        public bool HasOnly(ShardSet read) => hasNoOthers && read.Equals(shards);

        public bool TryShare() => _users.TryAcquire();

        public void Dispose()
        {
            if (_users.Release())
            {
                point?.Dispose();
            }
        }
    }
}
