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
}
