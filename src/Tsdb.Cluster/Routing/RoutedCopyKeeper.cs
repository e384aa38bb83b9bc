using System.Buffers;
using Tsdb.Model.Errors;
using Tsdb.Model.Labels;
using Tsdb.Model.Placement;
using Tsdb.Model.Schema;
using Tsdb.Model.Writing;
using Tsdb.Storage;
using Tsdb.Storage.Postings;
using Tsdb.Storage.Schema;
using Tsdb.Storage.Threads;

namespace Tsdb.Cluster.Routing;

/// <summary>Gives wide integers their <see cref="ColocatedCopies"/> before strings replace their other copies. Safe for concurrent use.</summary>
/// <remarks>Those of release 0.5.0 or of a single server have none. One that exists is kept, since it may be that of a concurrent write.</remarks>
/// <param name="tenant">The tenant in the local engine.</param>
/// <param name="fields">Its fields with strings and integers, in all shard groups.</param>
/// <param name="days">When they have wide numbers.</param>
/// <param name="table">The series of all tenants.</param>
/// <param name="writer">Sends the copies.</param>
internal sealed class RoutedCopyKeeper(TenantStore tenant, SharingFields fields, WideDays days, RouteTable table, ShardWriter writer)
{
    /// <summary>Completes when the strings of a write may be sent. After a failure, its samples count as rejected.</summary>
    /// <exception cref="UnavailableException">A shard group is unavailable.</exception>
    public async ValueTask PrepareAsync(PendingWrite pending, CancellationToken cancellationToken)
    {
        if (pending.Histograms.Count == 0 || !fields.Exist || !writer.WritesColocatedCopies)
        {
            return;
        }

        HashSet<long> written = [.. pending.Histograms.Where(one => one.Encoded[0] == OpaqueValue.TextTag).Select(one => WideDays.Of(one.TimestampNs))];
        if (days.AreKnownEmpty(written))
        {
            return;
        }

        try
        {
            PendingWrite copies = await DedicatedThread.RunAsync(
                () => FindCopies(days.AreEmpty(written, cancellationToken) ? [] : StringsOf(pending), cancellationToken)).ConfigureAwait(false);
            await writer.SendAsync(copies, table, Durability.Always, cancellationToken).ConfigureAwait(false);
        }
        catch (TsdbException)
        {
            pending.Reject(pending.Shards);
            pending.Clear();
            throw;
        }
    }

    private static VirtualShard ShardOf(SeriesNamespace space, LabelSet series) => SeriesPlacement.VirtualShardOf(space.Stored(series.Canonical, []));

    private List<(SharingSeries Series, long TimestampNs)> StringsOf(PendingWrite pending)
    {
        var scratch = new ArrayBufferWriter<byte>();
        return
        [
            .. from sample in pending.Histograms
               where sample.Encoded[0] == OpaqueValue.TextTag
               group sample.TimestampNs by sample.Series into timesNs
               let series = fields.Find(pending.LabelsOf(timesNs.Key, scratch))
               where series is not null
               from timestampNs in timesNs
               select (series, timestampNs),
        ];
    }

    private PendingWrite FindCopies(List<(SharingSeries Series, long TimestampNs)> strings, CancellationToken cancellationToken)
    {
        var shards = ShardSet.Of(strings.Select(one => one.Series).Distinct()
            .SelectMany(series => (VirtualShard[])[ShardOf(tenant.Labels, series.Floats), ShardOf(tenant.TypedLabels, series.Typed)]));
        var batch = new WriteBatch(shardCount: 1);
        foreach (var copies in fields.FindCopies(strings, shards, cancellationToken).GroupBy(copy => copy.Floats))
        {
            var series = new SeriesHandle(0, new SeriesRef(table.Resolve(ColocatedLabels.Of(tenant.Labels.Stored(copies.Key.Canonical, [])))));
            copies.ToList().ForEach(copy => batch.AddIfAbsent(series, copy.TimestampNs, copy.Encoded));
        }

        var pending = new PendingWrite { Tenants = { tenant } };
        pending.Add(batch.Shards[0], table);
        return pending;
    }
}
