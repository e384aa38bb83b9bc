using Tsdb.Testing.Files;
using Tsdb.Testing.Forwarding;
using Tsdb.Testing.Processes;
using Tsdb.Testing.Samples;

namespace Tsdb.EndToEnd.Tests.Forwarding;

/// <summary>Forwards between this release and the previous one.</summary>
public sealed class ReleasedForwardingTests
{
    private TemporaryDirectory _directory = null!;
    private Random _random = null!;
    private int _starts; // a killed server leaves its socket

    [SetUp]
    public void CreateDirectory() => (_directory, _random) = (new TemporaryDirectory(), new Random(TestSize.Seed));

    [TearDown]
    public void DeleteDirectory() => _directory.Dispose();

    [Test]
    public async Task Forward_EveryKindOfValue_ToATargetWithAHigherLabelLimit_GivesIdenticalExports()
    {
        await using ServerProcess target = await StartAsync("target", isNew: false, "--write-max-label-value-bytes", "64KiB");
        await using (ServerProcess earlier = await ServerProcess.StartAsync(_directory["source"]))
        {
            await Site.WriteEveryKindAsync(earlier, Site.NowNs - (1000 * Site.IntervalNs), _random);
        }

        await using ServerProcess source = await ServerProcess.StartAsync(_directory["source"], Site.Flags(target.Client.BaseAddress));
        await Site.UntilSentAsync(source);
        await Site.WriteEveryKindAsync(source, Site.NowNs, _random);
        await Site.UntilSentAsync(source);

        await Exports.AssertEqualAsync(source, target, atLeast: 600);
        Assert.That(await Exports.SeriesAsync(target), Is.EqualTo(await Exports.SeriesAsync(source)));
        Assert.That((await Site.StatusAsync(source)).TryGetProperty("loss", out _), Is.False, source.Output);
    }

    [TestCase("--write-store-strings", "Write:StoreStrings")]
    [TestCase("--write-add-database-label", "Write:AddDatabaseLabel")]
    public async Task Forward_TargetThatWouldChangeTheData_GetsNothingAndIsReported(string option, string setting)
    {
        await using ServerProcess target = await StartAsync("target", isNew: false, option, "false");
        await using ServerProcess source = await ServerProcess.StartAsync(_directory["source"], Site.Flags(target.Client.BaseAddress));

        await Site.WriteAsync(source, Site.Oddities(Site.NowNs, _random));

        await Site.UntilFailsAsync(source, $"An exact copy needs {setting}");
        Assert.That(await Exports.SeriesAsync(target), Is.Empty);
    }

    [Test]
    public async Task Forward_ToATargetThatIsUpgradedAndThenReplacedByTheOldRelease_SendsNothingAgain()
    {
        string url = $"http://127.0.0.1:{PeerProcess.FreePort()}";
        await using ServerProcess site = await ServerProcess.StartAsync(_directory["site"], Site.Flags(url));
        foreach ((int step, bool isNew) in ((bool[])[false, true, false, true]).Index())
        {
            await using ServerProcess center = await StartAsync("center", isNew, "--listen", url);
            await Site.WriteAsync(site, $"m v=1 {step}");
            await Site.UntilAsync(site, status => status.GetProperty("sentValues").GetInt64() > step);
            await center.TerminateAsync();
            await center.WaitForExitAsync();
        }

        Assert.That((await Site.StatusAsync(site)).GetProperty("sentValues").GetInt64(), Is.EqualTo(4));
        Assert.That(site.Output, Does.Not.Contain("lacks data"));
    }

    // The site has a backlog when it is upgraded, and is then killed, so that it sends some values again.
    [Test]
    public async Task Upgrade_WithUnchangedFlags_LosesAndDoublesNothing([Values] bool isCenterFirst, [Values] bool hasLabels)
    {
        string url = $"http://127.0.0.1:{PeerProcess.FreePort()}";
        string[] flags = ["--forward-url", url, "--forward-labels", hasLabels ? "site=a" : "none"];
        (bool IsCenterNew, bool IsSiteNew)[] steps = [(false, false), (isCenterFirst, !isCenterFirst), (true, true)];
        List<string> expected = [];
        foreach ((int step, (bool isCenterNew, bool isSiteNew)) in steps.Index())
        {
            await using ServerProcess center = await StartAsync("center", isCenterNew, "--listen", url);
            await using ServerProcess site = await StartAsync("site", isSiteNew, flags);
            await WriteAsync(site, 2 * step);
            await Site.UntilSentAsync(site);
            Assert.That(await Exports.RowsAsync(center, "boiler"), Is.EquivalentTo(expected), site.Output);
            await center.TerminateAsync();
            await center.WaitForExitAsync();
            await WriteAsync(site, (2 * step) + 1);
        }

        Task WriteAsync(ServerProcess site, int time)
        {
            expected.Add($"boiler{(hasLabels ? ",site=a" : "")} v=1 {time}");
            expected.Add($"boiler,{(hasLabels ? "exported_site=hall,site=a" : "site=hall")} v=2 {time}");
            return Site.WriteAsync(site, $"boiler v=1 {time}\nboiler,site=hall v=2 {time}");
        }
    }

    private Task<ServerProcess> StartAsync(string name, bool isNew, params string[] arguments)
    {
        string released = Environment.GetEnvironmentVariable("TSDB_OLD_SERVER_DIR") is { Length: > 0 } directory
            ? directory
            : throw new IgnoreException("TSDB_OLD_SERVER_DIR does not name the directory of the previous release's server.");
        var environment = new ServerEnvironment([], _directory[$"{++_starts}.socket"]) { ProgramDirectory = isNew ? null : released };
        return ServerProcess.StartAsync(environment, _directory[name], arguments);
    }
}
