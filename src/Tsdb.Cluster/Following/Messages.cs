using Google.Protobuf;
using Tsdb.Cluster.Protocol;
using Tsdb.Model.Matching;
using Tsdb.Model.Metadata;
using Tsdb.Model.Placement;
using Tsdb.Model.Reading;
using Tsdb.Model.Time;
using Tsdb.Storage.Replication;
using Tsdb.Storage.Wal.Format;
using MatchType = Tsdb.Model.Matching.MatchType;

namespace Tsdb.Cluster.Following;

/// <summary>Converts between storage types and gRPC messages.</summary>
internal static class Messages
{
    /// <summary>Converts a part of the WAL. The message borrows its bytes, so it must be sent before the next part is read.</summary>
    public static Step ToStep(WalPart part)
    {
        var step = new Step { Places = { part.Positions.Select(ToMessage) } };
        if (part.Deletion is { } deletion)
        {
            step.Deletion = ToMessage(deletion.ToSelection());
            step.Companions.Add(part.Companions.Select(companion => ToMessage(companion.Matchers, TimeRange.None)));
            step.IsRepeated = part.IsRepeated;
        }
        else
        {
            step.Records.Add(part.Records.Select(records => new Records
            {
                Shard = (uint)records.Shard,
                Bytes = UnsafeByteOperations.UnsafeWrap(records.Bytes),
            }));
        }

        return step;
    }

    public static Place ToMessage(WalPosition place) => new() { Segment = place.Segment, OffsetBytes = place.OffsetBytes };

    public static Family ToMessage(MetricMetadata family) => new() { Name = family.Family, Type = (uint)family.Type, Help = family.Help, Unit = family.Unit };

    /// <summary>Converts a selection to a deletion message.</summary>
    /// <remarks>With a shard set, the scope holds the range, and the outer one is empty. The deletion journal stores this form.</remarks>
    public static Deletion ToMessage(SeriesSelection selection)
    {
        if (selection.Shards is not { } shards)
        {
            return ToMessage(selection.Matchers, selection.Range);
        }

        Deletion message = ToMessage(selection.Matchers, new TimeRange(long.MaxValue, long.MinValue));
        message.Scope = new ShardScope
        {
            Shards = ByteString.CopyFrom(shards.ToBytes()),
            MinTimeNs = selection.Range.MinTimeNs,
            MaxTimeNs = selection.Range.MaxTimeNs,
        };
        return message;
    }

    /// <summary>Creates a deletion message that covers all virtual shards.</summary>
    public static Deletion ToMessage(IEnumerable<LabelMatcher> matchers, TimeRange range) => new()
    {
        Matchers = { matchers.Select(matcher => new Matcher { Type = (uint)matcher.Type, Name = matcher.Name, Value = matcher.Value }) },
        MinTimeNs = range.MinTimeNs,
        MaxTimeNs = range.MaxTimeNs,
    };

    public static WalPosition[] ToPositions(IEnumerable<Place> places) => [.. places.Select(place => new WalPosition(place.Segment, place.OffsetBytes))];

    public static long ToNs(DateTimeOffset time) => time.ToUnixTimeMilliseconds() * 1_000_000;

    /// <summary>Converts a message timestamp; null for 0, which means unset.</summary>
    public static DateTimeOffset? ToTime(long timeNs) => timeNs == 0 ? null : DateTimeOffset.FromUnixTimeMilliseconds(timeNs / 1_000_000);

    public static LabelMatcher[] ToMatchers(Deletion deletion) =>
        [.. deletion.Matchers.Select(matcher => new LabelMatcher((MatchType)matcher.Type, matcher.Name, matcher.Value))];

    public static SeriesSelection ToSelection(Deletion deletion) => new(ToMatchers(deletion), ToRange(deletion)) { Shards = ToShards(deletion) };

    public static TimeRange ToRange(Deletion deletion) =>
        deletion.Scope is { } scope ? new(scope.MinTimeNs, scope.MaxTimeNs) : new(deletion.MinTimeNs, deletion.MaxTimeNs);

    /// <summary>The virtual shards of a deletion; null for all.</summary>
    /// <exception cref="ArgumentOutOfRangeException">The bitmap has the wrong length.</exception>
    public static ShardSet? ToShards(Deletion deletion) => deletion.Scope is { } scope ? ShardSet.FromBytes(scope.Shards.Span) : null;
}
