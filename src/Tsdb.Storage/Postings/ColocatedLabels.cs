using Tsdb.Model.Labels;
using Tsdb.Model.Placement;
using Tsdb.Model.Schema;
using Text = System.Text.Encoding; // Tsdb.Encoding is a namespace here

namespace Tsdb.Storage.Postings;

/// <summary>Finds the salt that puts one of the <see cref="ColocatedCopies"/> in the virtual shard of its float.</summary>
internal static class ColocatedLabels
{
    private const string FirstSalt = "00000000";

    /// <summary>Returns the labels of a float's colocated copy, both as stored. It takes about <see cref="VirtualShard.Count"/> hashes.</summary>
    public static byte[] Of(ReadOnlySpan<byte> stored)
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
