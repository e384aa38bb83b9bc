using Tsdb.Cluster.Placement;

namespace Tsdb.Cluster.Tests.Placement;

public sealed class SettingChangesTests
{
    private static readonly ClusterSetting Retention = new("Storage:Retention", ["90d"]);
    private static readonly ClusterSetting Labels = new("Write:MaxLabels", ["64"]);

    [Test]
    public void AddSettings_ExistingSetting_KeepsItsValues()
    {
        ShardMap map = A.Map(members: 1).AddSettings([Retention]);

        ShardMap later = map.AddSettings([Retention with { Values = ["1d"] }, Labels]);

        Assert.That(later.Settings, Is.EqualTo(new[] { Retention, Labels }));
        Assert.That(later.AddSettings([Labels with { Values = ["7"] }]), Is.SameAs(later));
    }

    [Test]
    public void SetSettings_NewValues_ReplaceOldOnes()
    {
        ShardMap map = A.Map(members: 1).AddSettings([Retention, Labels]);
        ClusterSetting shorter = Retention with { Values = ["30d"] };

        Assert.That(map.SetSettings([shorter]).Settings, Is.EqualTo(new[] { shorter, Labels }));
        Assert.That(map.SetSettings([new ClusterSetting("Storage:Retention", ["90d"])]), Is.SameAs(map));
    }

    [TestCase(20, 40_000, "the limit is 786432")]
    [TestCase(1, 70_000, "65535")]
    public void SetSettings_TooLong_IsRejected(int count, int length, string expected) => Assert.That(
        () => A.Map(members: 1).SetSettings([new ClusterSetting("Storage:RetentionRules", [.. Enumerable.Repeat(new string('x', length), count)])]),
        Throws.TypeOf<PlacementException>().With.Message.Contains(expected));

    [Test]
    public void LatestMap_MapWithSettings_StripsThem()
    {
        var latest = new LatestMap(ShardMap.Empty);

        latest.TryUpdate(A.Map(members: 1).AddSettings([Retention]) with { Version = 1 });

        Assert.That(latest.Value.Members, Has.Length.EqualTo(1));
        Assert.That(latest.Value.Settings, Is.Empty);
    }
}
