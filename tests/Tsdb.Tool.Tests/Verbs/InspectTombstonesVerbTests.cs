using Tsdb.Embedded;
using Tsdb.Model.Matching;
using Tsdb.Model.Time;
using Tsdb.Testing.Files;
using Tsdb.Tool.Tests.Inspecting;
using Tsdb.Tool.Verbs;
using MatchType = Tsdb.Model.Matching.MatchType; // also defined in System.IO

namespace Tsdb.Tool.Tests.Verbs;

public sealed class InspectTombstonesVerbTests
{
    [Test]
    public async Task Run_AfterDeletion_ShowsTombstoneAndReportsCorruption()
    {
        using var database = new SmallDatabase();
        await database.RunAsync();
        await using (TimeSeriesDatabase open = await TimeSeriesDatabase.OpenAsync(database.DataPath))
        {
            await open.DeleteAsync([[new LabelMatcher(MatchType.Equal, "host", "b")]], new TimeRange(SmallDatabase.StartNs, long.MaxValue));
        }

        var console = new TextConsole();
        Assert.That(InspectTombstonesVerb.Run(database.DataPath, console.Console), Is.Zero, console.Text);
        Assert.That(console.Rows, Has.Some.EndsWith("|0|{host=\"b\"}|2023-11-14T22:13:20Z|-"));

        SmallDatabase.Flip(Path.Combine(database.DataPath, "TOMBSTONES"), 3);
        var corrupt = new TextConsole();
        Assert.That(InspectTombstonesVerb.Run(database.DataPath, corrupt.Console), Is.EqualTo(1));
        Assert.That(corrupt.Text, Does.Contain("TOMBSTONES is corrupt at byte 0"));
        Assert.That(corrupt.Rows, Has.Some.Contains("{host=\"b\"}"), "the tombstone is read from the copy");
    }

    [Test]
    public void Run_Version2_ShowsTheShardSet()
    {
        string path = Path.Combine(RepositoryPaths.Root, "tests", "Tsdb.Storage.Tests", "Tombstones", "tombstones-2.bin");
        var console = new TextConsole();

        Assert.That(InspectTombstonesVerb.Run(path, console.Console), Is.Zero, console.Text);
        Assert.That(console.Rows, Has.Some.EndsWith("|0|{}|-|-").And.Some.EndsWith("|0|{} in shards 0-127,300|-|-"));
    }

    [Test]
    public async Task Run_NoDeletions_ReportsNone()
    {
        using var database = new SmallDatabase();
        await database.RunAsync();
        var console = new TextConsole();

        Assert.That(InspectTombstonesVerb.Run(database.DataPath, console.Console), Is.Zero);
        Assert.That(console.Text, Does.Contain("no deletions are recorded"));
    }
}
