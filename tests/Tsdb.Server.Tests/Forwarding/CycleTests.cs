using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Tsdb.Embedded;
using Tsdb.Model.Labels;
using Tsdb.Server.Tests.Application;
using Tsdb.Testing.Files;
using Tsdb.Testing.Forwarding;
using Tsdb.Testing.Processes;

namespace Tsdb.Server.Tests.Forwarding;

/// <summary>Servers whose data would return to them.</summary>
[Parallelizable]
public sealed class CycleTests
{
    private const string Refusal = "sends its data back to this database";

    private TemporaryDirectory _directory = null!;
    private string[] _urls = null!;

    [SetUp]
    public void Create() =>
        (_directory, _urls) = (new TemporaryDirectory(), [.. Enumerable.Range(0, 4).Select(_ => $"http://127.0.0.1:{PeerProcess.FreePort()}")]);

    [TearDown]
    public void Delete() => _directory.Dispose();

    [Test]
    public async Task Forward_BackToItsSite_IsRefusedUntilTheSiteStops_AndThenSendsEverything([Values] bool hasLabels)
    {
        RunningServer site = await StartAsync(0, target: 1, hasLabels);
        await using (RunningServer earlier = await StartAsync(1, target: null))
        {
            await Site.WriteAsync(site, "m v=1 1");
            await Site.UntilSentAsync(site);
        }

        await using RunningServer center = await StartAsync(1, target: 0, hasLabels);
        await using (site)
        {
            await Site.WriteAsync(center, "n v=1 1");
            await Site.UntilFailsAsync(center, Refusal);
            Assert.That(await Exports.SeriesAsync(site), Has.Exactly(1).Items);
            Assert.That(center.Output, Does.Contain(Refusal));
        }

        await using RunningServer reversed = await StartAsync(0, target: null);
        await Site.UntilSentAsync(center);
        Assert.That(await Exports.SeriesAsync(reversed), Has.Exactly(hasLabels ? 3 : 2).Items);
    }

    [Test]
    public async Task Forward_InAChain_Works_AndItsClosingLinkIsRefused_WhileASiteOutsideGoesOn()
    {
        await using RunningServer middle = await StartAsync(1, target: 2);
        await using RunningServer first = await StartAsync(0, target: 1);
        await Site.WriteAsync(first, "m v=1 1");
        await Site.UntilSentAsync(first); // although the link after its target is down
        await using (RunningServer end = await StartAsync(2, target: null))
        {
            await Site.UntilSentAsync(middle);
            Assert.That(await Exports.SeriesAsync(end), Has.Exactly(1).Items);
        }

        await using RunningServer last = await StartAsync(2, target: 0);
        await Site.UntilFailsAsync(last, Refusal);
        await using RunningServer outside = await StartAsync(3, target: 2);
        await Site.WriteAsync(outside, "n v=1 1");
        await Site.UntilSentAsync(outside);

        Assert.That(await Exports.SeriesAsync(last), Has.Exactly(2).Items);
        Assert.That(await Exports.SeriesAsync(first), Has.Exactly(1).Items);
    }

    [Test]
    public async Task Forward_FromAnApplicationThatItsTargetForwardsTo_IsRefused()
    {
        await using RunningServer server =
            await RunningServer.StartInAsync(_directory["1"], ["--listen", _urls[1], .. Site.Flags($"{_urls[0]}/tsdb")]);
        await using TestApplication application = await TestApplication.StartAsync(
            builder =>
            {
                builder.WebHost.UseUrls(_urls[0]);
                builder.Services.PostConfigure<TimeSeriesDatabaseOptions>(
                    options => options.Forward = new() { Url = new Uri(_urls[1]), Labels = LabelSet.Of(("site", "a")) });
            },
            host => host.MapTsdb("/tsdb", options => options.AllowWrites = true).AllowAnonymous());

        await Eventually.HoldsAsync(
            () => Task.FromResult(application.Database.ReadForwarding()!.LastError?.Contains(Refusal, StringComparison.Ordinal) == true),
            Eventually.MaxWait,
            () => server.Output);
    }

    [TestCase("", true)]
    [TestCase("protobuf_message: io.prometheus.write.v2.Request", true)]
    [TestCase("write_relabel_configs: [{source_labels: [site], regex: '.+', action: drop}]", false)]
    public async Task Forward_ToAServerWhoseRemoteWriteReturnsEverything_IsRefused(string more, bool isCycle)
    {
        await File.WriteAllTextAsync(_directory["prometheus.yml"], $"remote_write: [{{url: '{_urls[0]}/api/v1/write', {more}}}]");
        await using RunningServer center =
            await RunningServer.StartInAsync(_directory["1"], "--listen", _urls[1], "--prometheus-config", _directory["prometheus.yml"]);
        await Eventually.HoldsAsync(() => Task.FromResult(File.Exists(_directory["1/REMOTE_WRITE"])), Eventually.MaxWait, () => center.Output);
        await using RunningServer site = await StartAsync(0, target: 1);

        await Site.WriteAsync(site, "m v=1", parameters: "");

        await (isCycle ? Site.UntilFailsAsync(site, Refusal) : Site.UntilSentAsync(site));
        Assert.That(await Exports.SeriesAsync(center), Has.Exactly(isCycle ? 0 : 1).Items);
    }

    private Task<RunningServer> StartAsync(int index, int? target, bool hasLabels = true)
    {
        string[] forwarding = target is { } other ? ["--forward-url", _urls[other], "--forward-labels", hasLabels ? $"site=s{index}" : "none"] : [];
        return RunningServer.StartInAsync(_directory[$"{index}"], ["--listen", _urls[index], .. forwarding]);
    }
}
