using Tsdb.Model.Rollups;
using Tsdb.Model.Samples;

namespace Tsdb.Model.Tests.Rollups;

public sealed class RollupTests
{
    [TestCase(1, 0)]
    [TestCase(60, 0)]
    [TestCase(61, 60)]
    [TestCase(0, -60)]
    [TestCase(-59, -60)]
    [TestCase(-60, -120)]
    public void StartOf_AnyTime_IsTheInstantBeforeItsSpan(long timestampNs, long startNs) =>
        Assert.That(Rollup.StartOf(timestampNs, 60), Is.EqualTo(startNs));

    [Test]
    public void Add_StalenessMarkersAndNaN_CountsTheLatterOnly()
    {
        var rollup = new Rollup(0, 60);
        rollup.Add(1, double.NaN);
        rollup.Add(2, 4);
        rollup.Add(3, StalenessMarker.Value);
        rollup.Add(4, -0.0);
        rollup.Add(5, 0.0);

        Assert.That(rollup[RollupColumn.Count], Is.EqualTo(4));
        Assert.That((rollup[RollupColumn.Max], rollup.TimeNs(RollupColumn.MaxAt)), Is.EqualTo((4.0, 2)));
        Assert.That(
            (double.IsNegative(rollup[RollupColumn.Min]), rollup.TimeNs(RollupColumn.MinAt)),
            Is.EqualTo((true, 5)),
            "ties keep the first value and the last timestamp");
        Assert.That(rollup[RollupColumn.First], Is.NaN);
        Assert.That((rollup[RollupColumn.Resets], rollup[RollupColumn.BeforeResets]), Is.EqualTo((1.0, 4.0)));
    }

    [FsCheck.NUnit.Property(MaxTest = 300)]
    public void Add_Batch_MatchesIndividualAdds(int seed)
    {
        var random = new Random(seed);
        RollupColumn[] wanted = [.. Enum.GetValues<RollupColumn>().Where(_ => random.Next(3) == 0)];
        double[] values = [.. Enumerable.Range(0, 20).Select(_ => random.Next(20) switch
        {
            0 => double.NaN,
            1 => random.Next(4) == 0 ? StalenessMarker.Value : -0.0,
            2 => double.PositiveInfinity,
            _ => random.Next(-5, 30) / 10.0,
        })];
        long[] timestampsNs = [.. Enumerable.Range(1, values.Length).Select(i => i * 2L)];
        int cut = random.Next(values.Length + 1);
        var (one, many) = (new Rollup(0, 60), new Rollup(0, 60));
        for (int i = 0; i < values.Length; i++)
        {
            one.Add(timestampsNs[i], values[i]);
        }

        many.Add(timestampsNs.AsSpan(0, cut), values.AsSpan(0, cut), new RollupColumns(wanted));
        many.Add(timestampsNs.AsSpan(cut), values.AsSpan(cut), new RollupColumns(wanted));

        Assert.That(
            wanted.Select(column => (column, BitConverter.DoubleToInt64Bits(many[column]))),
            Is.EqualTo(wanted.Select(column => (column, BitConverter.DoubleToInt64Bits(one[column])))));
    }
}
