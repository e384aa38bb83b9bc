using Google.Protobuf;
using Snappier;
using Tsdb.Testing.RemoteRead;
using ReadQuery = Tsdb.Testing.RemoteRead.Query;

namespace Tsdb.Server.Tests.Endpoints.Read;

/// <summary>A request with several selectors sees a deletion whole or not at all.</summary>
public sealed class WholeDeletionTests
{
    private const int Metrics = 200;
    private const string RemoteRead = "/api/v1/read";

    private static readonly string[] Names = [.. Enumerable.Range(0, Metrics).Select(i => $"m{i}")];

    [Test]
    public async Task Read_BesideADeletion_HasAllMetricsOrNone([Values(RemoteRead, "/api/v1/series", "/api/v1/labels")] string path)
    {
        await using RunningServer server = await RunningServer.StartAsync();
        HashSet<int> counts = [];
        for (int round = 0; round < 20; round++)
        {
            await server.WriteAsync("/write", string.Concat(Names.Select(name => $"{name},{name}=a value=1 1000000\n")));
            counts.Add(await CountAsync(server, path));
            Task deleting = server.PostFormAsync("/api/v1/admin/tsdb/delete_series", ("match[]", "{__name__=~\"m.*\"}"));
            do
            {
                counts.Add(await CountAsync(server, path));
            }
            while (!deleting.IsCompleted);
            await deleting;
            counts.Add(await CountAsync(server, path));
        }

        Assert.That(counts, Is.EquivalentTo([0, Metrics]));
    }

    private static async Task<int> CountAsync(RunningServer server, string path)
    {
        if (path != RemoteRead)
        {
            Response listed = await server.PostFormAsync(path, [.. Names.Select(name => ("match[]", name))]);
            return listed.Data.EnumerateArray().Count(item => item.ToString() != "__name__");
        }

        var request = new ReadRequest();
        request.Queries.Add(Names.Select(name => new ReadQuery { EndTimestampMs = 9, Matchers = { new LabelMatcher { Name = "__name__", Value = name } } }));
        using var content = new ByteArrayContent(Snappy.CompressToArray(request.ToByteArray()));
        content.Headers.ContentEncoding.Add("snappy");
        using HttpResponseMessage response = await server.Client.PostAsync(path, content);
        byte[] body = await response.EnsureSuccessStatusCode().Content.ReadAsByteArrayAsync();
        return ReadResponse.Parser.ParseFrom(Snappy.DecompressToArray(body)).Results.Sum(result => result.Timeseries.Count);
    }
}
