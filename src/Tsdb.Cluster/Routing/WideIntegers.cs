using System.Buffers;
using Tsdb.Model.Labels;
using Tsdb.Model.Schema;
using Tsdb.Storage.Postings;

namespace Tsdb.Cluster.Routing;

/// <summary>Finds the floats that get <see cref="ColocatedCopies"/>.</summary>
internal static class WideIntegers
{
    /// <summary>Returns each float of a write that has an exact copy in another, with the encoded copy.</summary>
    public static List<(RoutedSample Float, byte[] Exact)> Pair(PendingWrite floats, PendingWrite copies)
    {
        var scratch = new ArrayBufferWriter<byte>();
        Dictionary<uint, LabelSet> labels = [];
        Dictionary<(LabelSet, long, double), byte[]> exact = [];
        foreach ((uint series, _, long timestampNs, byte[] encoded) in copies.Histograms.Where(sample => OpaqueValue.IsInteger(sample.Encoded)))
        {
            exact[(LabelsOf(series), timestampNs, OpaqueValue.Decode(encoded).AsDouble())] = encoded;
        }

        // A float without the label of its field owns its metric name. So does its copy, unless another float has that label.
        List<RoutedSample> wide = [.. Enumerable.Range(0, PendingWrite.BucketCount).SelectMany(bucket => WideOnes(floats.FloatsIn(bucket)))];
        HashSet<LabelSet> named = [.. wide.Select(number => LabelsOf(number.Series))];
        foreach (((LabelSet copy, long timestampNs, double value), byte[] encoded) in exact.Where(one => !named.Contains(one.Key.Item1)).ToArray())
        {
            exact[(SchemaNames.WithField(copy, ""), timestampNs, value)] = encoded;
        }

        return
        [
            .. from number in wide
               let encoded = exact.GetValueOrDefault((labels[number.Series], number.TimestampNs, number.Value))
               where encoded is not null
               select (number, encoded),
        ];

        LabelSet LabelsOf(uint series) => labels.TryGetValue(series, out LabelSet? known)
            ? known
            : labels[series] = LabelSet.FromTrusted(SeriesNamespace.AsWritten(floats.LabelsOf(series, scratch)));
    }

    private static List<RoutedSample> WideOnes(ReadOnlySpan<RoutedSample> samples)
    {
        List<RoutedSample> wide = [];
        foreach (RoutedSample sample in samples)
        {
            if (Math.Abs(sample.Value) >= OpaqueValue.WideInteger)
            {
                wide.Add(sample);
            }
        }

        return wide;
    }
}
