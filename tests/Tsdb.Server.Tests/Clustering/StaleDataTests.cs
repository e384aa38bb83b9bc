using System.Collections.Concurrent;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting.Systemd;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;
using Tsdb.Server.Clustering;
using Tsdb.Server.Hosting;

namespace Tsdb.Server.Tests.Clustering;

/// <summary>A node whose data may be stale reports this to clients and to systemd.</summary>
public sealed class StaleDataTests
{
    private const string Reason = "This replica is out of sync.";

    private ScriptedNode _node = null!;

    [OneTimeSetUp]
    public async Task StartAsync()
    {
        _node = await ScriptedNode.StartAsync();
        await _node.Server.WriteAsync("/write?precision=s", $"m value=1 {TimeProvider.System.GetUtcNow().ToUnixTimeSeconds()}");
    }

    [OneTimeTearDown]
    public async Task StopAsync() => await _node.DisposeAsync();

    [TestCase("/api/v1/query?query=m", "\"warnings\":[\"" + Reason)]
    [TestCase("/api/v1/query_range?query=m&start=0&end=1&step=1", "\"warnings\":[\"" + Reason)]
    [TestCase("/api/v1/series?match[]=m", "\"warnings\":[\"" + Reason)]
    [TestCase("/api/v1/labels", "\"warnings\":[\"" + Reason)]
    [TestCase("/api/v1/label/__name__/values", "\"warnings\":[\"" + Reason)]
    [TestCase("/api/v1/metadata", "\"warnings\":[\"" + Reason)]
    [TestCase("/api/v1/query_exemplars?query=m", "\"warnings\":[\"" + Reason)]
    [TestCase("/query?q=SHOW+MEASUREMENTS", "\"messages\":[{\"level\":\"warning\",\"text\":\"" + Reason)]
    [TestCase("/api/v1/export?match[]=m", "")]
    [TestCase("/api/v1/export/csv?match[]=m", "")]
    [TestCase("/federate?match[]=m", "")]
    [TestCase("/api/v2/buckets", "")]
    public async Task Read_WhileStale_CarriesAWarning(string path, string inBody)
    {
        _node.Role.StaleReason = Reason;
        Response stale = await _node.Server.GetAsync(path);
        _node.Role.StaleReason = null;
        Response fresh = await _node.Server.GetAsync(path);

        Assert.That((stale.Status, stale.Header("Warning"), fresh.Header("Warning")), Is.EqualTo((200, $"299 - \"{Reason}\"", (string?)null)));
        Assert.That(stale.Text, Does.Contain(inBody));
        Assert.That(fresh.Text, Does.Not.Contain(Reason));
    }

    [Test]
    public async Task RemoteRead_WhileStale_CarriesAWarning()
    {
        _node.Role.StaleReason = Reason;
        using var noQueries = new ByteArrayContent([0]); // an empty Snappy block

        Response response = await Response.OfAsync(await _node.Server.Client.PostAsync("/api/v1/read", noQueries));

        Assert.That((response.Status, response.Header("Warning")), Is.EqualTo((200, $"299 - \"{Reason}\"")));
    }

    [Test]
    public async Task Stream_NodeBecomesStale_LaterMessagesCarryAWarning()
    {
        _node.Role.StaleReason = null;
        using var events = new StreamReader(await _node.Server.Client.GetStreamAsync("/api/v1/stream?query=m"));
        Assert.That(await NextAsync(), Does.Not.Contain(Reason));

        _node.Role.StaleReason = Reason;

        string message;
        do
        {
            message = await NextAsync();
        }
        while (!message.Contains("warnings", StringComparison.Ordinal));

        Assert.That(message, Does.Contain(Reason));

        async Task<string> NextAsync() => (await events.ReadLineAsync())! is var line && line.StartsWith("data:", StringComparison.Ordinal)
            ? line
            : await NextAsync();
    }

    [TestCase("/-/ready", 503)]
    [TestCase("/ready", 503)]
    [TestCase("/health", 200)]
    public async Task Probe_WhileNotReady_FailsExceptForLiveness(string path, int status)
    {
        _node.Role.NotReadyReason = Reason;
        Response response = await _node.Server.GetAsync(path);
        _node.Role.NotReadyReason = null;

        Assert.That(response.Status, Is.EqualTo(status));
        Assert.That(response.Text, Does.Contain(Reason));
    }

    [Test]
    public async Task SystemdStatus_ReasonChanges_IsSentOncePerChange_AlsoAfterAFailure()
    {
        var systemd = new RecordingNotifier();
        var time = new FakeTimeProvider();
        await using var status = new SystemdStatus(systemd, _node.Server.Services.GetRequiredService<IClusterHost>(), time, NullLogger<SystemdStatus>.Instance);
        _node.Role.NotReadyReason = "No quorum.";

        status.Start();
        await AdvanceUntilAsync(1);
        time.Advance(TimeSpan.FromSeconds(1));
        _node.Role.NotReadyReason = null;
        await AdvanceUntilAsync(2);

        Assert.That(systemd.States, Is.EqualTo(["STATUS=No quorum.", "STATUS="]));

        Task AdvanceUntilAsync(int states) => Testing.Processes.Eventually.HoldsAsync(
            () =>
            {
                time.Advance(TimeSpan.FromSeconds(1));
                return Task.FromResult(systemd.States.Count >= states);
            },
            TimeSpan.FromMinutes(1),
            () => string.Join(", ", systemd.States));
    }

    private sealed class RecordingNotifier : ISystemdNotifier
    {
        private int _calls;

        public ConcurrentQueue<string> States { get; } = [];

        public bool IsEnabled => true;

        public void Notify(ServiceState state) => States.Enqueue(++_calls > 1 ? state.ToString() : throw new InvalidOperationException("The first fails."));
    }
}
