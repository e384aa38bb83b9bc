using System.Buffers;
using Tsdb.Model.Placement;
using Tsdb.Model.Schema;
using Tsdb.Storage.Postings;

namespace Tsdb.Cluster.Routing;

/// <summary>A write for a cluster that has not gathered its rows yet, as during an upgrade from 0.7.0. The values of a row then go to several groups.</summary>
/// <param name="First">The floats, each wide integer with its colocated copy.</param>
/// <param name="Second">
/// The exact copies. One may replace the only copy of a value that has no colocated one, so that value's float must have been replaced first. The strings
/// go with them, since a string and an integer can overwrite each other.
/// </param>
internal sealed record ScatteredWrite(PendingWrite First, PendingWrite Second)
{
    /// <summary>Routes the samples of a write, which stays as it is, by a placement.</summary>
    public static ScatteredWrite Of(PendingWrite write, RowPlacement placement, RouteTable table)
    {
        List<RoutedSample> samples = [.. Enumerable.Range(0, PendingWrite.BucketCount).SelectMany(bucket => write.SamplesIn(bucket).ToArray())];
        Dictionary<RoutedSample, byte[]> exact = WideIntegers.Pair(write, samples);
        Dictionary<uint, VirtualShard> shards = [];
        var labels = new ArrayBufferWriter<byte>();
        var scattered = new ScatteredWrite(write.WithoutSamples(keepsOthers: true, Place), write.WithoutSamples(keepsOthers: false, Place));
        foreach (RoutedSample sample in samples)
        {
            byte[]? opaque = sample.IsFloat ? null : write.OpaqueOf(sample);
            RoutedSample placed = sample with { Route = Place(sample.Series, sample.Route) };
            (exact.Count > 0 && opaque is not null && OpaqueValue.IsFieldValue(opaque) ? scattered.Second : scattered.First).Add(placed, opaque);
            if (exact.TryGetValue(sample, out byte[]? copy))
            {
                (uint series, Route route) = scattered.First.ColocatedCopyOf(sample.Series, table);
                scattered.First.Add(placed with { Series = series, Route = route.To(placed.Route.Shard) }, copy);
            }
        }

        return scattered;

        Route Place(uint series, Route route)
        {
            if (route.FollowsRow && !shards.ContainsKey(series))
            {
                shards[series] = SeriesPlacement.VirtualShardOf(write.LabelsOf(series, labels), placement);
            }

            return route.FollowsRow ? route.To(shards[series]) : route;
        }
    }
}
