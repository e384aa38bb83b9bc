using static Tsdb.Monitoring.Tests.RemoteWrite.SendingNode;
using Tsdb.Embedded;
using Tsdb.Ingest.RemoteWrite;
using Tsdb.Model.Labels;
using Tsdb.Model.Matching;
using Tsdb.Model.Metadata;
using Tsdb.Model.Placement;
using Tsdb.Model.Time;
using Tsdb.Model.Writing;
using Tsdb.Monitoring.Tests.Sending;
using Tsdb.Testing.RemoteWrite.V1;

namespace Tsdb.Monitoring.Tests.RemoteWrite;

public sealed class RemoteWriteManagerTests
{
    // Samples that must be selected by time are this far ahead, since the fake clock runs on while a test waits.
    private const int Ahead = 3_000;

    private MockReceiver _receiver;
    private SendingNode _node;

    private SenderHost Host => _node.Host;

    private string Config => Entry(_receiver.Address);

    private IEnumerable<WriteRequest> Messages => _receiver.Accepted.Select(request =>
    {
        byte[] message = new byte[SnappyBlock.ReadDecodedLength(request.Body)];
        SnappyBlock.Decode(request.Body, message);
        return WriteRequest.Parser.ParseFrom(message);
    });

    // Each sample as the values of its labels and its own value.
    private string[] Received =>
    [
        .. Messages.SelectMany(message => message.Timeseries)
            .SelectMany(series => series.Samples.Select(sample => $"{string.Join(',', series.Labels.Select(label => label.Value))}={sample.Value}")),
    ];

    [SetUp]
    public async Task OpenAsync() => (_receiver, _node) = (new MockReceiver(), await SendingNode.OpenAsync());

    [TearDown]
    public async Task CloseAsync()
    {
        await _node.DisposeAsync();
        await _receiver.DisposeAsync();
    }

    [Test]
    public async Task Send_SampleThatIsNotTheNewestOfItsSeries_SharesNoRequestWithNewOnes()
    {
        await _node.StartAsync(Config.Replace("127.0.0.1", "", StringComparison.Ordinal));
        await _node.WriteAsync("a", 5);
        await Host.UntilAsync(() => Received.Length == 1, stepSeconds: 5);

        await _node.WriteAsync("a", 4, 6);
        await Host.UntilAsync(() => Received.Length == 3 && Host.Metric("prometheus_remote_storage_samples_pending") == 0, stepSeconds: 5);

        Assert.That(Messages.Select(message => message.Timeseries.Sum(series => series.Samples.Count)), Is.All.AtMost(1));
        Assert.That(
            Host.Metric("prometheus_remote_storage_highest_timestamp_in_seconds"), Is.EqualTo(Host.Time.Start.AddSeconds(6).ToUnixTimeMilliseconds() / 1e3));
    }

    [Test]
    public async Task Apply_NewEndpoint_SendsTheTenantsNewSamplesRelabeled()
    {
        _node.Tenant = new TenantId(7);
        TimeSeriesDatabase shop = _node.Database.ForTenant(_node.Tenant);
        shop.Write(LabelSet.OfMetric("history"), Host.Time.Start.AddSeconds(-1), 1);
        shop.Metadata.Set("kept"u8, MetricType.Gauge, "Help."u8, []);
        _node.Database.Metadata.Set("foreign"u8, MetricType.Gauge, [], []);

        await _node.StartAsync(
            Entry(_receiver.Address, "headers: {X-Key: k}, write_relabel_configs: [{action: drop, source_labels: [__name__, site], regex: 'noise;x'}]"),
            ("site", "x"), ("zone", "z"));
        shop.WriteLineProtocol("typed text=\"hidden\""u8);
        shop.Write(LabelSet.OfMetric("kept", ("site", "own")), Host.Time.Start, 1);
        shop.Write(LabelSet.OfMetric("noise"), Host.Time.Start, 1);
        await _node.WriteAsync("foreign", 1);
        await Host.UntilAsync(() => Received.Length > 0 && Messages.Any(message => message.Metadata.Count > 0), stepSeconds: 5);
        await Host.UntilAsync(() => Host.Metric("prometheus_remote_storage_samples_dropped") == 1);
        await _node.StopAsync();

        Assert.That(Received, Is.EqualTo(["kept,own,z=1"]));
        Assert.That(Messages.SelectMany(message => message.Metadata).Select(family => family.MetricFamilyName + family.Help), Is.All.EqualTo("keptHelp."));
        Assert.That(_receiver.Requests.Select(request => request.Headers["X-Key"]), Is.All.EqualTo("k"));
    }

    [Test]
    public async Task Send_OutageReloadDeletionAndRestart_DeliversEachSampleOnceInOrder()
    {
        const string lanes = "queue_config: {capacity: 10, max_shards: 3, max_samples_per_send: 4, max_backoff: 30ms}";
        string[] metrics = ["a", "b", "c", "d", "e"];
        await _node.StartAsync(Entry(_receiver.Address, lanes));
        _receiver.Status = 503;
        for (int second = -1000; second < -980; second += 2)
        {
            await Task.WhenAll(metrics.Select(metric => _node.WriteAsync(metric, second, second + 1).AsTask()));
        }

        await Host.UntilAsync(() => _receiver.Requests.Any(request => request.Headers["Retry-Attempt"] == "2"));
        Assert.That(Host.Metric("prometheus_remote_storage_queue_highest_timestamp_seconds"), Is.GreaterThanOrEqualTo(Host.Time.Start.ToUnixTimeSeconds()));
        _node.Apply(Entry(_receiver.Address, lanes + ", send_exemplars: true"));
        await _node.Database.DeleteAsync([[new LabelMatcher(Model.Matching.MatchType.Equal, "__name__", "a")]], TimeRange.All);
        await _node.ReopenAsync();
        _receiver.Status = 200;
        _node.Apply(Entry(_receiver.Address, lanes));
        await Host.UntilAsync(() => Received.Length >= 100);
        await _node.ReopenAsync();
        _node.Apply(Config);
        await _node.WriteAsync("a", -980);
        await _node.StopAsync();

        Assert.That(
            Received.OrderBy(sample => sample[0]),
            Is.EqualTo(metrics.SelectMany(metric => Enumerable.Range(-1000, metric == "a" ? 21 : 20).Select(second => $"{metric}={second}"))), Host.Log);
    }

    [TestCase(2)]
    [TestCase(3)]
    public async Task Apply_WalWasDeleted_CatchesUpFromStoredSamples(int shardCount)
    {
        await _node.WriteAsync("a", -500);
        await _node.StartAsync(Config);
        await _node.StopAsync();
        int[] seconds = [.. Enumerable.Range(0, 40).Select(i => Ahead + (i * 45))];
        await _node.WriteAsync("a", seconds);
        await _node.Database.CompactAsync();
        await _node.ReopenAsync(shardCount);
        await _node.Database.CompactAsync(); // leaves no segment at the end of the WAL
        Host.Time.Advance(TimeSpan.FromSeconds(seconds[^1]));

        _node.Apply(Config);
        await Host.UntilAsync(() => Received.Length >= seconds.Length
            && _node.Saved.Single().TimeNs > Timestamps.FromDateTimeOffset(Host.Time.Start.AddHours(1)));
        await _node.WriteAsync("a", -400);
        await Host.UntilAsync(() => Received.Contains("a=-400"));

        Assert.That(Received, Is.EqualTo(seconds.Append(-400).Select(second => $"a={second}")));
        Assert.That(Host.Metric("tsdb_remote_write_possible_gaps"), Is.EqualTo(1), Host.Log);
    }

    [Test]
    public async Task Send_ReceiverDownForHours_ReleasesTheWalAndLosesNothing()
    {
        await _node.StartAsync(Config);
        _receiver.Status = 500;
        await _node.WriteAsync("a", Ahead);
        await Host.UntilAsync(() => !_receiver.Requests.IsEmpty);
        await _node.WriteAsync("a", Ahead + 1000, Ahead + 2000);

        await Host.UntilAsync(() => !_node.Saved.Single().Owed.IsEmpty && Host.Time.GetUtcNow() > Host.Time.Start.AddHours(2), stepSeconds: 400);
        await _node.Database.CompactAsync();
        _receiver.Status = 200;
        await Host.UntilAsync(() => Received.Length >= 3);

        Assert.That(Received, Is.EqualTo([$"a={Ahead}", $"a={Ahead + 1000}", $"a={Ahead + 2000}"]));
        Assert.That(Host.Log, Does.Contain("behind for an hour"));
    }

    [Test]
    public async Task Send_LateSamplesDuringTwoDaysOfOutageAndARestart_AreSentOnceWithoutTheHistory()
    {
        await _node.WriteAsync("history", -500_000);
        await _node.StartAsync(Config);
        _receiver.Status = 503;
        var expected = new List<string>();
        for (int i = 0; i < 10; i++)
        {
            int late = -1_000_000 + (i * 100_000);
            await _node.WriteAsync("late", late);
            expected.Add($"late={late}");
            DateTimeOffset until = Host.Time.GetUtcNow().AddHours(5);
            await Host.UntilAsync(() => Host.Time.GetUtcNow() > until && _node.Saved.Single().Owed.Items.Count == i + 1, stepSeconds: 1800);
            await _node.Database.CompactAsync();
        }

        await _node.ReopenAsync();
        _receiver.Status = 200;
        _node.Apply(Config);
        await Host.UntilAsync(() => _node.Saved.Single().Owed.IsEmpty);

        Assert.That(Received, Is.EqualTo(expected));
        Assert.That(Host.Log, Does.Not.Contain("are not sent"));
    }

    [Test]
    public async Task Send_StringsAndWideIntegers_AreCountedAndLogged()
    {
        await _node.StartAsync(Config);

        _node.Database.WriteLineProtocol("door state=\"open\",note=\"x\",id=9007199254740993i"u8);

        await Host.UntilAsync(() => Host.Metric("tsdb_remote_write_unsupported_values") == 3 && Received.Length == 1, stepSeconds: 5);
        Assert.That(Host.Log, Does.Contain("omits strings").And.Contain("rounds integers").And.Contain("door_id"));
    }

    [TestCase(400, "", "failed", "HTTP status 400")]
    [TestCase(429, "", "failed", "HTTP status 429")]
    [TestCase(429, "queue_config: {retry_on_http_429: true}", "retried", "HTTP status 429")]
    [TestCase(503, "queue_config: {sample_age_limit: 1s}", "dropped", "sample_age_limit")]
    [TestCase(200, "protobuf_message: io.prometheus.write.v2.Request", "failed", "does not confirm protocol 2.0")]
    public async Task Send_NotAccepted_IsCountedAndLogged(int status, string more, string outcome, string reason)
    {
        _receiver.Status = status;
        _node.Apply(Entry(_receiver.Address, more));

        await _node.WriteAsync("a", 0);

        await Host.UntilAsync(() => Host.Metric($"prometheus_remote_storage_samples_{outcome}") >= 1 && Host.Log.Contains(reason, StringComparison.Ordinal));
    }

    [Test]
    public async Task Send_ReplicaBecomesPrimary_RepeatsOnlyTheLastWrites()
    {
        _node.IsPrimary = false;
        await _node.WriteAsync("old", Ahead);
        _node.Apply(Config);
        await Host.UntilAsync(
            async () =>
            {
                await _node.WriteAsync("traffic", 0);
                return _node.Saved.Single().Wal is not null;
            },
            stepSeconds: 15);
        await _node.WriteAsync("last", -1000);
        await Host.UntilAsync(() => Host.Time.GetUtcNow() > Host.Time.Start.AddHours(1), stepSeconds: 600); // without a primary
        Assert.That(_receiver.Requests, Is.Empty);

        _node.IsPrimary = true;
        await Host.UntilAsync(() => Received.Contains("last=-1000"));

        Assert.That(Received, Has.None.StartsWith("old"));
    }

    [Test]
    public async Task Send_ShardsMoveHere_SkipsTheCopiesButNoLateWrite()
    {
        _node.Owned = ShardSet.Of([]);
        await _node.StartAsync(Config);
        await _node.StopAsync();
        IAppender appender = _node.Database.Tenant.Appender;
        var copies = new WriteBatch(appender.ShardCount) { IsMoved = true };
        copies.Add(appender.Resolve(LabelSet.OfMetric("moved").Canonical), Timestamps.FromDateTimeOffset(Host.Time.Start), 0);
        appender.Append(copies);

        _node.Owned = ShardSet.All;
        await _node.WriteAsync("moved", -1000);
        _node.Apply(Config);
        await _node.StopAsync();

        Assert.That(Received, Is.EqualTo(["moved=-1000"]));
    }

    [Test]
    public async Task Send_ShardsMoveAway_StillSendsTheirBacklog()
    {
        await _node.StartAsync(Config);
        await _node.StopAsync();
        await _node.WriteAsync("moved", -1000);

        _node.Owned = ShardSet.Of([]);
        _node.Apply(Config);
        await _node.StopAsync();

        Assert.That(Received, Is.EqualTo(["moved=-1000"]));
    }

    [Test]
    public async Task Apply_CorruptPositions_LogsAndStartsAtThePresent()
    {
        Host.WriteFile(PositionsPath, "{}"u8);

        await _node.StartAsync(Config);
        await _node.WriteAsync("a", 0);
        await _node.StopAsync();

        Assert.That(Received, Is.EqualTo(["a=0"]));
        Assert.That(Host.Log, Does.Contain("positions cannot be read"));
    }
}
