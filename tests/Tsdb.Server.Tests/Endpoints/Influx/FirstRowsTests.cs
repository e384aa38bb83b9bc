namespace Tsdb.Server.Tests.Endpoints.Influx;

/// <summary>A limit reads only the first chunks of each field, and must not count their deleted samples.</summary>
public sealed class FirstRowsTests
{
    // The late rows end a chunk between the deleted rows and the end of theirs.
    [Test]
    public async Task Limit_OverAChunkWhoseStartIsDeleted_ReturnsWholeRows()
    {
        await using RunningServer server = await RunningServer.StartAsync();
        await WriteAsync("kw=0,running=true", 1743286050000000000, 1743286410000000000);
        await WriteAsync("kw=0,running=true", 1743286289999999999, 1743109890000000000, 1743286049999999999);
        await server.PostFormAsync("/api/v1/admin/tsdb/delete_series", ("match[]", "{id=\"a\"}"));
        await WriteAsync("kw=0,running=true", 1743286480000000000, 1743286960000000000);
        await WriteAsync("kw=0", 1743287030000000000, 1743287040000000000);
        await WriteAsync("kw=2,running=true", 1744064840000000000, 1744065080000000000);
        await WriteAsync("kw=3", 1744065090000000000);
        await QueryAsync("DELETE FROM meter WHERE id = 'b' AND time >= 1743285990000000001");
        await WriteAsync("kw=1,running=true", 1743892660000000000, 1743283430000000000);
        await QueryAsync("DELETE FROM fleet WHERE id = 'b' AND time >= 1743285780000000000 AND time <= 1743286479999999999");
        await QueryAsync("DELETE FROM meter WHERE time < 1743287169999999999");
        await WriteAsync("kw=4,running=true", 1744078857003000300, 1744078857011001100, 1744078857021001100);

        Assert.That(await QueryAsync("SELECT * FROM meter GROUP BY id LIMIT 7"), Is.EqualTo(await QueryAsync("SELECT * FROM meter GROUP BY id")));

        Task WriteAsync(string fields, params long[] timesNs) =>
            server.WriteAsync("/write?db=d", string.Concat(timesNs.Select(timeNs => $"meter,id=a {fields} {timeNs}\n")));

        async Task<string> QueryAsync(string statement) => (await server.PostFormAsync("/query?db=d&epoch=ns", ("q", statement))).Text;
    }
}
