using Tsdb.Storage.Replication;
using Tsdb.Storage.Wal.Replay;

namespace Tsdb.Storage.Tests.Replication;

public sealed class PositionMarksTests
{
    // Two shards; the ids of the last marker in each; the position, here one byte.
    private const string First = "02" + "0200" + "0700000000000000" + "0700000000000000" + "a1";
    private const string Second = "02" + "0200" + "0800000000000000" + "0800000000000000" + "a2";
    private const string OnlyInShard0 = "02" + "0200" + "0900000000000000" + "0800000000000000" + "a3";

    [Test]
    public void Recover_AllMarkersSurvive_HasTheLastPosition() => Assert.That(Furthest([Second, OnlyInShard0], [First, Second]), Is.EqualTo(0xa3));

    [Test]
    public void Recover_OneShardLostTheLastMarker_HasThePreviousPosition() => Assert.That(Furthest([First, Second], [First]), Is.EqualTo(0xa1));

    [Test]
    public void Recover_IdleShardLostItsTail_InvalidatesLaterPositions() => Assert.That(Furthest([Second, OnlyInShard0], [First]), Is.Null);

    private static int? Furthest(params string[][] shards) =>
        PositionMarkers.Recover(new RecoveredWal([.. shards.Select(Replayed)], MissingBlocks: 0)).Max(position => (int?)position.Single());

    private static WalReplayResult Replayed(string[] marks) => new()
    {
        LastSegment = 1,
        LastSegmentLengthBytes = 100,
        HighestSequence = default,
        Records = marks.Length,
        Series = 0,
        HasDeletions = false,
        Samples = 0,
        TornBytes = 0,
        FormerBytes = 0,
        Quarantined = [],
        PositionMarks = [.. marks.Select(Convert.FromHexString)],
    };
}
