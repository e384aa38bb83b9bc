using System.Buffers;
using System.Runtime.InteropServices;
using Tsdb.Model.Errors;
using Tsdb.Model.Labels;
using Tsdb.Model.Reading;
using Tsdb.Storage.Blocks.Packs;
using Tsdb.Storage.Blocks.Reading;

namespace Tsdb.Storage.Blocks.Repair;

/// <summary>Verifies what a scan of a pack relies on: the order of its tag sets, and the statistics of its groups.</summary>
internal static class PackVerifier
{
    /// <exception cref="CorruptionException">The pack is corrupt.</exception>
    public static void Verify(Block block, PackedField[] fields)
    {
        Pack pack = fields[0].Pack;
        Require(AreAscending(pack.TagSets), "its tag sets are not in order");
        long[] timesNs = new long[GroupEntry.MaxRows];
        var values = new RowColumn();
        for (int group = 0; group < pack.GroupCount; group++)
        {
            GroupEntry entry = pack.GroupAt(group);
            pack.ReadTimes(entry, timesNs);
            bool isInRange = !timesNs.AsSpan(0, entry.RowCount).ContainsAnyExceptInRange(entry.MinTimeNs, entry.MaxTimeNs);
            Require(isInRange && timesNs[entry.RowCount - 1] == entry.LastTimeNs, "the times of a row group do not match the index");
            for (int column = 0; column < fields.Length; column++)
            {
                // The series of a corrupt frame have reported it.
                FrameEntry frame = pack.FrameAt(group, column);
                bool hasBounds = frame.IsPlain && !fields[column].Column.Field.IsTyped;
                if (hasBounds && block.ReadFrame(fields[column].EntryOf(group), out _) is { } chunk)
                {
                    values.Reset(frame.Count);
                    bool isDecoded = FrameDecoder.TryDecode(frame.Codec, chunk.Bytes, frame.Count, values);
                    Require(isDecoded && AreWithin(values, frame), "the values of a row group do not match the statistics in the index");
                }
            }
        }

        void Require(bool condition, string detail)
        {
            if (!condition)
            {
                throw new CorruptionException(block.Meta.Id.ToString(), 0, $"the pack of {pack.Columns[0].Field.MetricName}: {detail}");
            }
        }
    }

    private static bool AreAscending(TagSets tagSets)
    {
        (ArrayBufferWriter<byte> previous, ArrayBufferWriter<byte> key) = (new(), new());
        for (int tagSet = 0; tagSet < tagSets.Count; tagSet++, (previous, key) = (key, previous))
        {
            key.ResetWrittenCount();
            TagSets.WriteKey(tagSets.Tags, tagSet, key);
            if (tagSet > 0 && CanonicalLabels.Compare(previous.WrittenSpan, key.WrittenSpan) >= 0)
            {
                return false;
            }
        }

        return true;
    }

    private static bool AreWithin(RowColumn values, in FrameEntry frame)
    {
        foreach (double value in MemoryMarshal.Cast<long, double>(values.Bits))
        {
            if (!(value >= frame.Min && value <= frame.Max))
            {
                return false;
            }
        }

        return true;
    }
}
