using System.Runtime.CompilerServices;
using Tsdb.Cluster.Following;
using Tsdb.Cluster.Joining;
using Tsdb.Model.Metadata;
using Tsdb.Testing.Files;
using Tsdb.Testing.Logging;
using Tsdb.Testing.Processes;

namespace Tsdb.Cluster.Tests.Following;

/// <summary>A standby has its primary's data, and can be promoted.</summary>
public sealed partial class StandbyTests
{
    private readonly List<TestServer> _servers = [];
    private TemporaryDirectory _folder = null!;
    private ListLoggerFactory _log = null!;
    private TestServer _first = null!;

    [SetUp]
    public async Task StartFirst()
    {
        _folder = new TemporaryDirectory();
        _log = new ListLoggerFactory();
        _first = await StartAsync("first");
    }

    [TearDown]
    public async Task Stop()
    {
        foreach (TestServer server in Enumerable.Reverse(_servers))
        {
            await server.DisposeAsync();
        }

        _servers.Clear();
        _folder.Dispose();
        _log.Dispose();
    }

    [Test]
    public async Task Standby_HasWhatWasThereAndWhatComes()
    {
        await _first.WriteAsync("old", 0, 100);
        await _first.Database.CompactAsync();
        await _first.WriteAsync("cpu", 0, 10);
        TestServer second = await StartSecondAsync();
        await _first.WriteAsync("cpu", 10, 10);
        _first.Database.Metadata.Set("cpu"u8, MetricType.Gauge, "Load."u8, ""u8);
        await _first.Database.Databases.AddAsync("telegraf");
        await _first.DeleteAsync("old", 0, 49);

        await second.HasAsync("cpu", 20);
        await second.HasAsync("old", 50);
        await Eventually.HoldsAsync(
            () => Task.FromResult(second.Database.Metadata.List().Count == 1 && second.Database.Databases.All.Contains("telegraf")),
            Eventually.Patience,
            () => "Metadata or the name of a database did not arrive.");
        await UntilAsync(() => second.Standby.Refusal!.Message.Contains("its primary http://first:9201", StringComparison.Ordinal));
        Assert.That(_first.Standby.Refusal, Is.Null);
    }

    [Test]
    public async Task Standby_FullResync_DoesNotCopyTheTokenFile()
    {
        await File.WriteAllTextAsync(_folder["first/TOKENS"], "the primary's");
        await _first.WriteAsync("cpu", 0, 10);

        TestServer second = await StartSecondAsync();

        await second.HasAsync("cpu", 10);
        Assert.That(Directory.GetFiles(_folder["second"]).Select(Path.GetFileName), Has.Member("MANIFEST").And.No.Member("TOKENS"));
    }

    [Test]
    public async Task Standby_StartedAgain_CatchesUp()
    {
        TestServer second = await StartSecondAsync();
        await _first.WriteAsync("cpu", 0, 10);
        await second.HasAsync("cpu", 10);
        await StopAsync(second);
        await _first.WriteAsync("cpu", 10, 10);

        second = await StartAsync("second", _first.Address);

        await second.HasAsync("cpu", 20);
    }

    [Test]
    public async Task Standby_AwayForTooLong_CopiesAnew()
    {
        TestServer second = await StartSecondAsync();
        await _first.WriteAsync("cpu", 0, 10);
        await second.HasAsync("cpu", 10);
        await StopAsync(second);
        int port = _first.Address.Port;
        await StopAsync(_first);
        _first = await StartAsync("first", port: port); // a new process holds no log for those it has not heard
        await _first.WriteAsync("cpu", 10, 10);
        await _first.Database.CompactAsync();
        await _first.WriteAsync("cpu", 20, 10);

        second = await StartAsync("second", _first.Address);
        await second.Standby.WhenOutdated.WaitAsync(Eventually.Patience);
        await StopAsync(second);
        second = await StartAsync("second", _first.Address);

        await second.HasAsync("cpu", 30);
    }

    [Test]
    public async Task Promote_FirstAnswers_IsRefused()
    {
        TestServer second = await StartSecondAsync();

        Assert.That(() => second.Standby.PromoteAsync(CancellationToken.None), Throws.TypeOf<ClusterException>().With.Message.Contain("Stop it first"));
        Assert.That(() => _first.Standby.PromoteAsync(CancellationToken.None), Throws.TypeOf<ClusterException>().With.Message.Contain("primary already"));
        await _first.WriteAsync("cpu", 0, 10);
        await second.HasAsync("cpu", 10);
    }

    [Test]
    public async Task Promote_FirstIsDead_TakesItsPlace_AndTheFirstFollows()
    {
        TestServer second = await StartSecondAsync();
        await _first.WriteAsync("cpu", 0, 10);
        await second.HasAsync("cpu", 10);
        int port = _first.Address.Port;
        await StopAsync(_first);

        Promotion promotion = await second.Standby.PromoteAsync(CancellationToken.None);
        Assert.That(promotion.CompleteThrough, Is.Not.Null.And.LessThanOrEqualTo(promotion.At));
        Assert.That(second.Standby.Refusal, Is.Null);
        await second.WriteAsync("cpu", 10, 10);

        TestServer returned = await StartAsync("first", port: port);
        Assert.That(returned.Standby.Refusal?.Message, Does.Contain("its standby was promoted"));
        await StopAsync(returned);

        returned = await StartAsync("first", second.Address);
        await second.WriteAsync("cpu", 20, 10);
        await returned.HasAsync("cpu", 30);
    }

    [Test]
    public async Task FirstReturns_WithWritesThatItsFollowerNeverGot_GivesThemBack()
    {
        TestServer second = await StartSecondAsync();
        await _first.WriteAsync("cpu", 0, 10);
        await second.HasAsync("cpu", 10);
        Uri first = _first.Address;
        await StopAsync(second);
        await _first.WriteAsync("cpu", 10, 10);
        await StopAsync(_first);
        second = await StartAsync("second", first);
        await second.Standby.PromoteAsync(CancellationToken.None);
        await second.WriteAsync("cpu", 20, 10);

        TestServer returned = await StartAsync("first", second.Address);

        await second.HasAsync("cpu", 30);
        await returned.HasAsync("cpu", 30);
        Assert.That(Logged("Full resync: copying"), Has.Length.EqualTo(1), "It continues in the WAL of the new primary.");
    }

    [Test]
    public async Task Promoted_StartedAgainWithTheSameOptions_GoesOnTakingWrites()
    {
        TestServer second = await StartSecondAsync();
        Uri first = _first.Address;
        await StopAsync(_first);
        await second.Standby.PromoteAsync(CancellationToken.None);
        await second.WriteAsync("cpu", 0, 10);
        await StopAsync(second);

        second = await StartAsync("second", first);

        Assert.That(second.Standby.Refusal, Is.Null);
        Assert.That(await second.ReadAsync("cpu"), Has.Length.EqualTo(10));
    }

    [Test]
    public async Task Follow_FolderWithDataOfItsOwn_IsRefused()
    {
        await using (var other = await Embedded.TimeSeriesDatabase.OpenAsync(_folder["second"]))
        {
            other.Write(Model.Labels.LabelSet.OfMetric("precious"), 1, 1);
        }

        Assert.That(() => StartSecondAsync(), Throws.TypeOf<ClusterException>().With.Message.Contain("data of its own"));
    }

    private static Task UntilAsync(Func<bool> condition, [CallerArgumentExpression(nameof(condition))] string text = "") =>
        Eventually.HoldsAsync(() => Task.FromResult(condition()), Eventually.Patience, () => text);

    private string[] Logged(string text) =>
        [.. _log.Logger.Messages.Select(entry => entry.Message).Where(message => message.Contains(text, StringComparison.Ordinal))];

    private Task<TestServer> StartSecondAsync() => StartAsync("second", _first.Address, _first.Node.CreateToken());

    private async Task<TestServer> StartAsync(string name, Uri? follow = null, string? token = null, int port = 0)
    {
        TestServer server = await TestServer.StartAsync(_folder[name], _log, follow, token, port);
        _servers.Add(server);
        return server;
    }

    private async Task StopAsync(TestServer server)
    {
        _servers.Remove(server);
        await server.DisposeAsync();
    }
}
