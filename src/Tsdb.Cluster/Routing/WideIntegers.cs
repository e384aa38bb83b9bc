using System.Buffers;
using Tsdb.Model.Labels;
using Tsdb.Model.Placement;
using Tsdb.Model.Schema;
using Tsdb.Storage.Postings;
using Text = System.Text.Encoding; // Tsdb.Codecs is a namespace here

namespace Tsdb.Cluster.Routing;

/// <summary>Finds the floats that get <see cref="ColocatedCopies"/>, and the labels of those.</summary>
internal static class WideIntegers
{
    private const string FirstSalt = "00000000";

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

    /// <summary>Returns the labels of a float's colocated copy, both as stored. It takes about <see cref="VirtualShard.Count"/> hashes.</summary>
    public static byte[] ColocatedWith(ReadOnlySpan<byte> stored)
    {
        var labels = LabelSet.FromTrusted(SeriesNamespace.AsWritten(stored));
        var typed = SeriesNamespace.Of(SeriesNamespace.OwnerOf(stored), isTyped: true);
        byte[] hashed = Store(labels.Where(label => label.Name != LabelNames.MetricName), FirstSalt); // so that placement need not copy it
        byte[] name = Text.UTF8.GetBytes(ColocatedCopies.SaltLabel);
        Span<byte> salt = hashed.AsSpan(hashed.AsSpan().LastIndexOf(name) + name.Length + 1, FirstSalt.Length);
        VirtualShard wanted = SeriesPlacement.VirtualShardOf(stored);
        while (SeriesPlacement.VirtualShardOf(hashed) != wanted)
        {
            Increment(salt);
        }

        return Store(labels, Text.UTF8.GetString(salt));

        byte[] Store(IEnumerable<Label> own, string salt)
        {
            var all = LabelSet.Of(
                [.. own.Select(label => (label.Name, label.Value)), (ColocatedCopies.Label, ColocatedCopies.Version), (ColocatedCopies.SaltLabel, salt)]);
            return typed.Stored(all.Canonical, []).ToArray();
        }
    }

    private static void Increment(Span<byte> hex)
    {
        int last = hex.LastIndexOfAnyExcept((byte)'f');
        hex[last] = hex[last] == '9' ? (byte)'a' : (byte)(hex[last] + 1);
        hex[(last + 1)..].Fill((byte)'0');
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
