using System.Collections.Concurrent;
using Google.Protobuf;
using Tsdb.Cluster.Placement;
using Tsdb.Cluster.Protocol;
using Tsdb.Model.Placement;
using Tsdb.Storage;
using Tsdb.Storage.Postings;

namespace Tsdb.Cluster.Routing;

/// <summary>
/// Routes what is written beside samples, in stored form: exemplars to the owners of their series, and metric metadata to the owner of virtual shard 0.
/// Safe for concurrent use.
/// </summary>
/// <param name="writer">Sends them.</param>
/// <param name="latest">The newest shard map.</param>
internal sealed class SideWriter(ShardWriter writer, LatestMap latest)
{
    private const int MaxRemembered = 100_000;

    private readonly Lock _gate = new(); // orders remembering a name with queuing it

    // Clients repeat these with every request. A tenant that is deleted and created again has a new store, so its names are sent again.
    private readonly ConcurrentDictionary<(TenantStore Tenant, string Name), Extras> _sent = [];

    private readonly ConcurrentDictionary<GroupNumber, Outbox> _exemplars = []; // by owner, so that one that is down holds up no other

    /// <summary>The metric metadata.</summary>
    public Outbox Names { get; } = new(writer);

    public void AddExemplar(ReadOnlySpan<byte> series, ReadOnlySpan<byte> labels, long timestampNs, double value)
    {
        var exemplar = new Exemplar { Series = ByteString.CopyFrom(series), Labels = ByteString.CopyFrom(labels), TimeNs = timestampNs, Value = value };
        VirtualShard shard = SeriesPlacement.VirtualShardOf(series);
        _exemplars.GetOrAdd(latest.Value.Owners[shard], _ => new Outbox(writer)).Add(shard, new Extras { Exemplars = { exemplar } });
    }

    /// <inheritdoc cref="Outbox.FlushAsync"/>
    public Task FlushExemplarsAsync(CancellationToken cancellationToken) =>
        Task.WhenAll(_exemplars.Select(outbox => outbox.Value.FlushAsync(cancellationToken).AsTask()));

    /// <summary>Sends the next occurrence of each name again, in case another node has changed it. Call periodically.</summary>
    public void Forget() => _sent.Clear();

    public void AddFamily(TenantStore tenant, Family family)
    {
        ((TenantStore, string) key, Extras item) = ((tenant, family.Name), new Extras { Families = { family } });
        if (item.Equals(_sent.GetValueOrDefault(key)))
        {
            return;
        }

        lock (_gate)
        {
            Names.Add(shard: default, item);
            if (_sent.Count >= MaxRemembered)
            {
                Forget();
            }

            _sent[key] = item;
        }
    }
}
