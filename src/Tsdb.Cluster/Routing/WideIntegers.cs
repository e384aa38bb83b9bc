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

    /// <summary>Returns the encoded exact copy of each float of a write that has one.</summary>
    public static Dictionary<RoutedSample, byte[]> Pair(PendingWrite write, List<RoutedSample> samples)
    {
        var scratch = new ArrayBufferWriter<byte>();
        Dictionary<uint, LabelSet> labels = [];
        Dictionary<(LabelSet, long, double), byte[]> exact = [];
        foreach (RoutedSample copy in samples.Where(sample => !sample.IsFloat && OpaqueValue.IsInteger(write.OpaqueOf(sample))))
        {
            exact[(LabelsOf(copy.Series), copy.TimestampNs, OpaqueValue.Decode(write.OpaqueOf(copy)).AsDouble())] = write.OpaqueOf(copy);
        }

        // A float without the label of its field owns its metric name. So does its copy, unless another float has that label.
        List<RoutedSample> wide = [.. samples.Where(sample => Math.Abs(sample.Value) >= OpaqueValue.WideInteger).Distinct()];
        HashSet<LabelSet> named = [.. wide.Select(number => LabelsOf(number.Series))];
        foreach (((LabelSet copy, long timestampNs, double value), byte[] encoded) in exact.Where(one => !named.Contains(one.Key.Item1)).ToArray())
        {
            exact[(SchemaNames.WithField(copy, ""), timestampNs, value)] = encoded;
        }

        return (from number in wide
                let encoded = exact.GetValueOrDefault((labels[number.Series], number.TimestampNs, number.Value))
                where encoded is not null
                select (number, encoded)).ToDictionary();

        LabelSet LabelsOf(uint series) => labels.TryGetValue(series, out LabelSet? known)
            ? known
            : labels[series] = LabelSet.FromTrusted(SeriesNamespace.AsWritten(write.LabelsOf(series, scratch)));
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
}
