using System.IO.Compression;

namespace Tsdb.Server.Tests.Endpoints.Read;

public sealed class ResultCacheEndpointTests
{
    private const string Path = "/api/v1/query_range?query=m&start=1700000000&end=1700003000&step=1";

    [TestCase("64MiB", "", null, 1)]
    [TestCase("64MiB", "&nocache=0", "max-age=0", 1)]
    [TestCase("64MiB", "&nocache=1", null, 0)]
    [TestCase("64MiB", "&stats=all", null, 0)]
    [TestCase("64MiB", "", "no-store", 0)]
    [TestCase("0", "", null, 0)]
    public async Task QueryRange_Repeated_IsAHitUnlessBypassed(string cacheBytes, string parameters, string? cacheControl, int hits)
    {
        await using RunningServer server = await RunningServer.StartAsync(("Query:CacheBytes", cacheBytes));
        await server.WriteAsync("/write?precision=s", string.Concat(Enumerable.Range(0, 3000).Select(i => $"m value={i} {1_700_000_000 + i}\n")));
        Response first = await server.GetAsync(Path);
        using var request = new HttpRequestMessage(HttpMethod.Get, Path + parameters);
        if (cacheControl is not null)
        {
            request.Headers.Add("Cache-Control", cacheControl);
        }

        Response second = await Response.OfAsync(await server.Client.SendAsync(request));

        Assert.That(second.Result, Is.EqualTo(first.Result));
        Assert.That((await server.GetAsync("/metrics")).Text, Does.Match($@"(?m)^query_cache_hits_total(\{{.*\}})? {hits}\b"));
    }

    // With the small cache, runs of points are evicted while the dashboard refreshes.
    [Test]
    public async Task QueryRange_RefreshedWithGzipAmidChanges_HasTheTextOfAnUncachedResponse([Values("64MiB", "96KiB")] string cacheBytes)
    {
        const long start = 1_700_000_000;
        var random = new Random(1);
        await using RunningServer server = await RunningServer.StartAsync(("Query:CacheBytes", cacheBytes));
        await server.WriteAsync("/write?precision=s", string.Concat(
            from second in Enumerable.Range(0, 1500)
            from id in Enumerable.Range(0, 6)
            where id < 3 || (second / (id * 20) % 2 == 1 && random.Next(4) > 0) // short and long gaps
            select LineOf(id, second)));
        for (int refresh = 0; refresh < 150; refresh++)
        {
            if (refresh % 10 == 9)
            {
                await server.WriteAsync("/write?precision=s", LineOf(random.Next(6), (3 * refresh) + random.Next(500)));
            }

            string path = $"/api/v1/query_range?query=last_over_time(m[1s])&start={start + (3 * refresh)}&end={start + 499 + (3 * refresh)}&step=1";
            using var request = new HttpRequestMessage(HttpMethod.Get, path) { Headers = { { "Accept-Encoding", "gzip" } } };
            using HttpResponseMessage response = await server.Client.SendAsync(request);
            using var text = new StreamReader(new GZipStream(await response.Content.ReadAsStreamAsync(), CompressionMode.Decompress));

            Assert.That(await text.ReadToEndAsync(), Is.EqualTo((await server.GetAsync($"{path}&nocache=1")).Text), $"refresh {refresh}");
        }

        Assert.That((await server.GetAsync("/metrics")).Text, Does.Match(@"(?m)^query_cache_hits_total(\{.*\})? 149\b"));

        string LineOf(int id, int second) => FormattableString.Invariant($"m,id={id} value={(id == 0 ? 1 : random.NextDouble())} {start + second}\n");
    }
}
