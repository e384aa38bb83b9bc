using Tsdb.Cluster.Upgrade;
using Tsdb.Embedded;
using Tsdb.Model.Errors;
using Tsdb.Model.Labels;
using Tsdb.Model.Placement;
using Tsdb.Model.Reading;
using Tsdb.Storage.Groups;
using Tsdb.Testing.Files;

namespace Tsdb.Server.Tests.Upgrade;

/// <summary>Golden test for the storage format in docs/formats/state-records.md, which later versions must be able to read.</summary>
public sealed class PushedSeriesTests
{
    private const string JobA = "am9i/2H/"; // {job="a"}
    private const string JobB = "am9i/2L/";
    private const string Sum = "X19uYW1lX1//aF9zdW3/am9i/2H/ h"; // h_sum{job="a"} of the family h
    private const string Up = "X19uYW1lX1//dXD/am9i/2H/ up";

    [Test]
    public async Task Load_Version1_ReturnsTheNewestCommittedVersionOfEachGroup()
    {
        using var directory = new TemporaryDirectory();
        await using TimeSeriesDatabase database = await TimeSeriesDatabase.OpenAsync(directory["data"]);
        TimeSeriesDatabase reserved = database.ForTenant(new TenantId(0xffffffff));
        (string Name, string Key, long TimestampNs, double Value)[] samples =
        [
            (Up, JobA, 20, 1), ("group", JobA, 20, 1),
            (Sum, JobA, 30, 2.5), ("group", JobA, 30, 1),
            (Up, JobA, 50, 3), // uncommitted: crashed before its header was written
            ("group", JobB, 20, 1), ("group", JobB, 30, 0),
        ];
        Array.ForEach(samples, one => reserved.Write(LabelSet.OfMetric(one.Name, ("key", one.Key), ("tenant", "shop")), one.TimestampNs, one.Value));
        reserved.Write(LabelSet.OfMetric("checkpoint"), 10, 1);
        reserved.Write(LabelSet.OfMetric("checkpoint"), 40, 1); // ahead of the groups, as on a standby

        var group = Load().Single();

        Assert.That(group.Id, Is.EqualTo(new GroupId("shop", LabelSet.Of(("job", "a")))));
        Assert.That(group.Series.Single(), Is.EqualTo(KeyValuePair.Create(LabelSet.OfMetric("h_sum", ("job", "a")), new PushedValue("h", 2.5))));
        reserved.Write(LabelSet.OfMetric("checkpoint"), 60, 2);
        Assert.That(Load, Throws.TypeOf<UnavailableException>().With.Message.Contains("newer version"));

        List<(GroupId Id, Dictionary<LabelSet, PushedValue> Series)> Load() =>
            new PushedSeries(() => reserved.Tenant).Load(new ReadingNotes(), CancellationToken.None);
    }
}
