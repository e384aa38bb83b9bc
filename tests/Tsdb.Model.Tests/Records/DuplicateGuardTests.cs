using Tsdb.Model.Records;

namespace Tsdb.Model.Tests.Records;

public sealed class DuplicateGuardTests
{
    private static readonly WriteClock Clock = new(TimeProvider.System);

    [Test]
    public void TryClaim_LongCall_ComparesAllItsRecordsAndLeavesTheLatest()
    {
        const int Count = 500_000;
        var guard = new DuplicateGuard();
        var call = new RecordCall();
        Assert.That(Enumerable.Range(0, Count).All(second => TryClaim(second, 1, call)), Is.True);

        Assert.That(TryClaim(0, 2, call), Is.False, "a different record");
        Assert.That(TryClaim(0, 1, call), Is.False, "an equal record of the same call");
        guard.EndCall(call);

        Assert.That(TryClaim(Count - 100_000, 2, null), Is.False, "a record within the window");
        Assert.That(TryClaim(0, 2, null), Is.True, "a forgotten record");

        bool TryClaim(int second, int level, RecordCall? owner)
        {
            using RecordLine line = RecordEncoder<Tank>.Encode(new Tank(DateTimeOffset.FromUnixTimeSeconds(second), level), Clock);
            return guard.TryClaim(line, "d", DuplicateGuard.SeriesOf(line, "d"), owner);
        }
    }

    internal sealed record Tank(DateTimeOffset Time, int Level);
}
