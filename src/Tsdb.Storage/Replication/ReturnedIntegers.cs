using Tsdb.Model.Labels;
using Tsdb.Model.Schema;
using Tsdb.Model.Writing;
using Tsdb.Storage.Head.Shards;
using Tsdb.Storage.Postings;

namespace Tsdb.Storage.Replication;

/// <summary>Keeps a wide integer of a WAL tail exact if its float is merged, but a later string has taken the place of its copy. Not thread-safe.</summary>
internal sealed class ReturnedIntegers
{
    private readonly Dictionary<(LabelSet Series, long TimestampNs), double?> _floats = []; // null for those that do not prevail
    private readonly List<(LabelSet Series, long TimestampNs, byte[] Encoded)> _droppedCopies = [];

    /// <summary>Call for each sample of a batch.</summary>
    /// <param name="series">Its stored labels.</param>
    /// <param name="timestampNs">Its time.</param>
    /// <param name="value">Its value, if it is a float.</param>
    /// <param name="opaque">Its value otherwise.</param>
    /// <param name="prevails">True if it takes precedence over any existing sample.</param>
    /// <param name="givesWay">True if a different sample remains.</param>
    public void Add(LabelSet series, long timestampNs, double value, byte[]? opaque, bool prevails, bool givesWay)
    {
        if (opaque is null && Math.Abs(value) >= OpaqueValue.WideInteger)
        {
            _floats[(series, timestampNs)] = prevails ? value : null;
        }
        else if (givesWay && OpaqueValue.IsInteger(opaque))
        {
            _droppedCopies.Add((series, timestampNs, opaque!));
        }
    }

    /// <summary>Adds a colocated copy for each such integer. It replaces one that the write of the string has kept of an older integer.</summary>
    public void KeepCopies(EngineAppender appender, WriteBatch batch)
    {
        foreach (IGrouping<LabelSet, (LabelSet, long TimestampNs, byte[] Encoded)> copies in _droppedCopies.GroupBy(copy => copy.Series))
        {
            // A float has the label of its field unless it owns its metric name.
            var space = SeriesNamespace.Of(SeriesNamespace.OwnerOf(copies.Key.Canonical));
            LabelSet named = ColocatedCopies.FloatOf(SeriesNamespace.AsWritten(copies.Key.Canonical));
            LabelSet floats = LabelSet.FromTrusted(space.Stored(named.Canonical, []));
            if (!SeriesNamespace.IsColocated(copies.Key.Canonical) && !copies.Any(copy => _floats.ContainsKey((floats, copy.TimestampNs))))
            {
                floats = LabelSet.FromTrusted(space.Stored(SchemaNames.WithField(named, "").Canonical, []));
            }

            byte[]? colocated = null;
            foreach ((_, long timestampNs, byte[] encoded) in copies)
            {
                if (_floats.GetValueOrDefault((floats, timestampNs)) == OpaqueValue.Decode(encoded).AsDouble())
                {
                    batch.AddOpaque(appender.Resolve(colocated ??= ColocatedLabels.Of(floats.Canonical)), timestampNs, encoded);
                }
            }
        }
    }
}
