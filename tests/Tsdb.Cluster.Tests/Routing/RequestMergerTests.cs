using System.Threading.Channels;
using Microsoft.Extensions.Time.Testing;
using Tsdb.Cluster.Routing;
using Tsdb.Embedded;
using Tsdb.Model.Labels;
using Tsdb.Model.Placement;
using Tsdb.Model.Writing;
using Tsdb.Testing.Files;

namespace Tsdb.Cluster.Tests.Routing;

/// <summary>Each request has one sample, whose value identifies it.</summary>
[FixtureLifeCycle(LifeCycle.InstancePerTestCase)]
public sealed class RequestMergerTests
{
    private readonly Channel<Write> _writes = Channel.CreateUnbounded<Write>();
    private readonly FakeTimeProvider _time = new();
    private readonly RouteTable _table = new(admission: null, TimeProvider.System);
    private readonly RequestMerger _merger;
    private TimeSeriesDatabase _database = null!;
    private bool _reachesAllGroups = true;

    public RequestMergerTests() => _merger = new RequestMerger(
        (pending, _, cancellationToken) =>
        {
            var write = new Write(pending);
            _writes.Writer.TryWrite(write);
            return write.Outcome.Task.WaitAsync(cancellationToken);
        },
        _ => _reachesAllGroups,
        _time);

    [SetUp]
    public async Task OpenAsync() =>
        _database = await TimeSeriesDatabase.OpenAsync("/data", new TimeSeriesDatabaseOptions { FileSystem = new InMemoryFileSystem() });

    [TearDown]
    public async Task CloseAsync() => await _database.DisposeAsync();

    [Test]
    public async Task Send_DuringAWrite_MergesOnlyRequestsThatShareTheirOutcome()
    {
        Task[] requests = [SendAsync(1), SendAsync(2), SendAsync(3, isNew: true), SendAsync(4, tenant: 7), SendAsync(5, Durability.Os), SendAsync(6)];
        _reachesAllGroups = false;
        Task partial = SendAsync(7);

        double[][] alone = [await AcknowledgeAsync(), await AcknowledgeAsync(), await AcknowledgeAsync(), await AcknowledgeAsync(), await AcknowledgeAsync()];

        Assert.That(alone, Is.EqualTo(new double[][] { [1], [3], [4], [5], [7] }));
        Assert.That(requests[1].IsCompleted, Is.False);
        Assert.That(await AcknowledgeAsync(), Is.EqualTo(new double[] { 2, 6 }));
        await Task.WhenAll([.. requests, partial]);
    }

    [Test]
    public async Task Send_MergedWriteFails_FailsItsRequestsButNotLaterOnes()
    {
        Task[] requests = [SendAsync(1), SendAsync(2), SendAsync(3)];
        await AcknowledgeAsync();
        Write merged = await _writes.Reader.ReadAsync();
        Task later = SendAsync(4);

        merged.Outcome.SetException(new TimeoutException());

        await Assert.ThatAsync(() => requests[1], Throws.TypeOf<TimeoutException>());
        await Assert.ThatAsync(() => requests[2], Throws.TypeOf<TimeoutException>());
        Assert.That(await AcknowledgeAsync(), Is.EqualTo(new double[] { 4 }));
        await later;
    }

    [Test]
    public async Task Send_OwnerRejectsASeriesOfAMergedWrite_SendsEachRequestAlone()
    {
        Task[] requests = [SendAsync(1), SendAsync(2), SendAsync(3)];
        await AcknowledgeAsync();
        Write merged = await _writes.Reader.ReadAsync();

        merged.Pending.RejectedSeries = 1;
        merged.Outcome.SetResult();

        Assert.That(new[] { await AcknowledgeAsync(), await AcknowledgeAsync() }, Is.EquivalentTo(new double[][] { [2], [3] }));
        await Task.WhenAll(requests);
    }

    [Test]
    public async Task Send_WaitingRequestIsCanceled_SendsOnlyTheOthers()
    {
        using var cancellation = new CancellationTokenSource();
        Task[] requests = [SendAsync(1), SendAsync(2, cancellationToken: cancellation.Token), SendAsync(3)];

        await cancellation.CancelAsync();

        await Assert.ThatAsync(() => requests[1], Throws.InstanceOf<OperationCanceledException>());
        Assert.That(new[] { await AcknowledgeAsync(), await AcknowledgeAsync() }, Is.EqualTo(new double[][] { [1], [3] }));
        await requests[2];
    }

    [Test]
    public async Task Send_WriteInFlightHangs_SendsTheNextAfterAShortWait()
    {
        Task[] requests = [SendAsync(1), SendAsync(2)];
        await _writes.Reader.ReadAsync();

        _time.Advance(TimeSpan.FromMilliseconds(200));

        Assert.That(await AcknowledgeAsync(), Is.EqualTo(new double[] { 2 }));
        await requests[1];
    }

    private Task SendAsync(
        double value, Durability durability = Durability.Always, uint tenant = 0, bool isNew = false, CancellationToken cancellationToken = default)
    {
        uint series = _table.Resolve(LabelSet.OfMetric(isNew ? "new" : "known").Canonical);
        var batch = new WriteBatch(shardCount: 1);
        batch.Add(new SeriesHandle(0, new SeriesRef(series)), timestampNs: 0, value);
        if (!isNew)
        {
            RouteGeneration routes = _table.GenerationOf(series);
            routes[series] = routes[series].At(new KnownOwner(Instance: 1, Tag: 1, Writers: 1), slot: 0);
        }

        var pending = new PendingWrite { Tenants = { _database.Storage.Tenant(new TenantId(tenant)) } };
        pending.Add(batch.Shards[0], _table);
        return _merger.SendAsync(pending, durability, cancellationToken);
    }

    private async Task<double[]> AcknowledgeAsync()
    {
        Write write = await _writes.Reader.ReadAsync();
        double[] values =
            [.. Enumerable.Range(0, PendingWrite.BucketCount).SelectMany(bucket => write.Pending.FloatsIn(bucket).ToArray()).Select(sample => sample.Value)];
        write.Outcome.SetResult();
        return values;
    }

    private sealed record Write(PendingWrite Pending)
    {
        public TaskCompletionSource Outcome { get; } = new();
    }
}
