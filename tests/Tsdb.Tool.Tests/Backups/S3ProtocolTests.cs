using System.Net;
using Tsdb.Model.Objects;
using Tsdb.ObjectStorage;
using Tsdb.Testing.S3;

namespace Tsdb.Tool.Tests.Backups;

/// <summary>The behavior of S3 that backups and the storage tier rely on: paged listings, ranges, and transient errors.</summary>
public sealed class S3ProtocolTests
{
    private static readonly byte[] Content = [0, 1, 2, 3, 4, 5, 6, 7];

    private S3Server _server = null!;
    private IObjectStore _store = null!;

    [SetUp]
    public async Task StartAsync()
    {
        _server = new S3Server();
        _store = BackupHarness.Open(_server, options: new S3Options { Retries = 2 });
        await _store.WriteAsync("a/0", Content, CancellationToken.None);
    }

    [TearDown]
    public void Stop()
    {
        _store.Dispose();
        _server.Dispose();
    }

    [Test]
    public async Task List_SeveralPages_ReturnsAllObjects()
    {
        _server.PageSize = 2;
        foreach (int name in Enumerable.Range(1, 4))
        {
            await _store.WriteAsync($"a/{name}", Content, CancellationToken.None);
        }

        Assert.That((await _store.ListAsync("a", CancellationToken.None)).Select(item => item.Name), Is.EqualTo((string[])["0", "1", "2", "3", "4"]));
    }

    [Test]
    public async Task Open_Throttled_IsRetried()
    {
        int requests = 0;
        _server.ShouldThrottle = (_, _) => ++requests == 1;

        Assert.That((await ReadAsync(0, 8), requests), Is.EqualTo(("0001020304050607", 2)));
    }

    [TestCase(2, 3, "020304")]
    [TestCase(6, 100, "0607")]
    [TestCase(8, 1, "")]
    public async Task Open_Range_EndsWithTheObject(int offset, int length, string expected) =>
        Assert.That(await ReadAsync(offset, length), Is.EqualTo(expected));

    [Test]
    public async Task Open_RangeIgnored_Fails()
    {
        _server.IgnoresRanges = true;

        await Assert.ThatAsync(() => ReadAsync(2, 3), Throws.TypeOf<ObjectStoreException>().With.Message.Contains("does not support range requests"));
    }

    [Test]
    [NonParallelizable] // the SDK's clock correction is static
    public async Task Requests_ClockSkewedAndThenCorrected_NeverFail()
    {
        foreach (int hours in (int[])[2, 0, -2, 0, 30, -30, 0])
        {
            _server.ClockOffset = TimeSpan.FromHours(hours);
            await _store.WriteAsync("a/0", Content, CancellationToken.None);
            Assert.That(await ReadAsync(1, 1), Is.EqualTo("01"));
        }
    }

    [TestCase("NoSuchKey", true)]
    [TestCase("NotFound", true)]
    [TestCase("NoSuchBucket", false)]
    public async Task Delete_Status404_SucceedsUnlessTheBucketIsMissing(string code, bool succeeds)
    {
        _server.Intercept = _ => (HttpStatusCode.NotFound, code);

        await Assert.ThatAsync(() => _store.DeleteAsync("a/1", CancellationToken.None), succeeds ? Throws.Nothing : Throws.TypeOf<ObjectStoreException>());
    }

    [Test]
    public async Task Write_QuotaExceeded_FailsWithoutRetryAndAffectsNothingElse()
    {
        int puts = 0;
        _server.Intercept = request => request.Method == "PUT" && ++puts > 0 ? (HttpStatusCode.Forbidden, "QuotaExceeded") : null;

        await Assert.ThatAsync(() => _store.WriteAsync("a/1", Content, default), Throws.TypeOf<ObjectStoreException>().With.Message.Contains("bucket's quota"));
        Assert.That((puts, await ReadAsync(1, 1)), Is.EqualTo((1, "01")));
        await _store.DeleteAsync("a/0", CancellationToken.None);
        Assert.That(await _store.ListAsync("a", CancellationToken.None), Is.Empty);
    }

    [TestCase("list", false)]
    [TestCase("list", true)]
    [TestCase("get", false)]
    [TestCase("get", true)]
    [TestCase("put", false)]
    [TestCase("delete", false)]
    public async Task Request_StallsOnce_IsRetried(string operation, bool isInBody)
    {
        using IObjectStore store = BackupHarness.Open(_server, options: new S3Options { IdleTimeout = TimeSpan.FromSeconds(1) });
        int requests = 0;
        _server.ShouldHang = (_, _) => requests == 1 && !isInBody;
        _server.Intercept = request =>
        {
            request.BodyDelay = ++requests == 1 ? Timeout.InfiniteTimeSpan : TimeSpan.Zero;
            return null;
        };

        await (operation switch
        {
            "list" => store.ListAsync("a", CancellationToken.None),
            "get" => store.ReadAsync("a/0", CancellationToken.None),
            "put" => store.WriteAsync("a/0", Content, CancellationToken.None),
            _ => store.DeleteAsync("a/0", CancellationToken.None),
        });
        Assert.That(requests, Is.GreaterThan(1));
    }

    private async Task<string> ReadAsync(int offset, int length)
    {
        await using Stream range = await _store.OpenAsync("a/0", offset, length, CancellationToken.None);
        using var copy = new MemoryStream();
        await range.CopyToAsync(copy);
        return Convert.ToHexString(copy.ToArray());
    }
}
