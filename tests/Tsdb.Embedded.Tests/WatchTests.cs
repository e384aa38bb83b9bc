using Microsoft.Extensions.Time.Testing;
using Tsdb.Query.Results;
using Tsdb.Query.Syntax;
using Tsdb.Testing.Files;

namespace Tsdb.Embedded.Tests;

public sealed class WatchTests
{
    private static readonly TimeSpan Step = TimeSpan.FromSeconds(1);

    private FakeTimeProvider _clock = null!;
    private TemporaryDirectory _directory = null!;
    private TimeSeriesDatabase _db = null!;

    [SetUp]
    public async Task OpenAsync()
    {
        _clock = new FakeTimeProvider(DateTimeOffset.FromUnixTimeSeconds(1_700_000_000));
        _directory = new TemporaryDirectory();
        _db = await TimeSeriesDatabase.OpenAsync(_directory["data"], new TimeSeriesDatabaseOptions { TimeProvider = _clock });
    }

    [TearDown]
    public async Task CloseAsync()
    {
        await _db.DisposeAsync();
        _directory.Dispose();
    }

    [Test]
    public async Task WatchAsync_EachStep_SeesWhatWasWrittenAndQueuesNothing()
    {
        _db.WriteLineProtocol("room value=1"u8);
        await using IAsyncEnumerator<QueryResult> results = _db.WatchAsync("scalar(room)", Step, time: _clock).GetAsyncEnumerator();
        await results.MoveNextAsync();
        Assert.That(results.Current.Scalar, Is.EqualTo(1));

        _clock.Advance(10 * Step);
        _db.WriteLineProtocol("room value=2"u8);
        await results.MoveNextAsync();
        Assert.That((results.Current.StepTimeMs(0), results.Current.Scalar), Is.EqualTo((1_700_000_010_000, 2d)));

        ValueTask<bool> next = results.MoveNextAsync();
        _clock.Advance(Step);
        await next;
        Assert.That(results.Current.StepTimeMs(0), Is.EqualTo(1_700_000_011_000));
    }

    [Test]
    public async Task WatchAsync_WriteInTheSameMillisecond_IsVisible()
    {
        _clock.Advance(TimeSpan.FromTicks(1_234));
        _db.WriteLineProtocol("room value=1"u8);
        Assert.That(await _db.WatchAsync("scalar(room)", Step, time: _clock).Select(result => result.Scalar).FirstAsync(), Is.EqualTo(1));
    }

    [Test]
    public async Task WatchAsync_SeriesOfAnEarlierStep_Throws()
    {
        await using IAsyncEnumerator<QueryResult> results = _db.WatchAsync("vector(time())", Step, time: _clock).GetAsyncEnumerator();
        await results.MoveNextAsync();
        ResultSeries earlier = results.Current.Series[0];
        _clock.Advance(Step);
        await results.MoveNextAsync();
        Assert.That(() => earlier.Single(), Throws.TypeOf<ObjectDisposedException>());
    }

    [Test]
    public async Task WatchAsync_Canceled_EndsWhileItWaits()
    {
        using var stop = new CancellationTokenSource();
        await using IAsyncEnumerator<QueryResult> results = _db.WatchAsync("1", Step, time: _clock).GetAsyncEnumerator(stop.Token);
        await results.MoveNextAsync();
        Task next = results.MoveNextAsync().AsTask();
        await stop.CancelAsync();
        await Assert.ThatAsync(() => next, Throws.InstanceOf<OperationCanceledException>());
    }

    [Test]
    public async Task WatchAsync_BadQueryOrStep_Throws()
    {
        Assert.That(() => _db.WatchAsync("1", TimeSpan.Zero), Throws.TypeOf<ArgumentOutOfRangeException>());
        await Assert.ThatAsync(() => _db.WatchAsync("sum(", Step).AnyAsync().AsTask(), Throws.InstanceOf<QuerySyntaxException>());
    }
}
