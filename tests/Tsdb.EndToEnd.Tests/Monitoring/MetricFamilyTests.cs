using System.Net;
using System.Net.Http.Headers;
using System.Net.Sockets;
using Tsdb.Testing.Files;
using Tsdb.Testing.Processes;
using static Tsdb.EndToEnd.Tests.Sharding.ShardedCluster;

namespace Tsdb.EndToEnd.Tests.Monitoring;

/// <summary>Import, push and scrape read protobuf alike.</summary>
public sealed class MetricFamilyTests
{
    private const string ContentType = "application/vnd.google.protobuf; proto=io.prometheus.client.MetricFamily; encoding=delimited";

    private static readonly byte[] Histogram = Field(7, [1 << 3, 4, .. Number(2, 9), .. Field(3, [1 << 3, 3, .. Number(2, 1)])]);
    private static readonly byte[] Body =
    [
        .. Family("x_total"u8, 0, [.. Field(1, [.. Field(1, "a.b"u8), .. Field(2, "\"ü\\n\n"u8)]), .. Field(3, Number(1, 1e21))]),
        .. Family("x_gauge"u8, 1, Field(2, Number(1, double.NegativeInfinity))),
        .. Family("x_summary"u8, 2, Field(4, [1 << 3, 2, .. Field(3, [.. Number(1, 1), .. Number(2, double.NaN)])])),
        .. Family("x_untyped"u8, 3, Field(5, Number(1, 0.1))),
        .. Family("x_histogram"u8, 4, Histogram),
        .. Family("x_gauge_histogram"u8, 5, Histogram),
        .. Family("x_default_type"u8, 0, Field(2, Number(1, 7))),
    ];

    [Test]
    public async Task OneBody_ImportedPushedAndScraped_GivesSameSeries()
    {
        using var directory = new TemporaryDirectory();
        using var target = new TcpListener(IPAddress.Loopback, 0);
        target.Start();
        await File.WriteAllTextAsync(directory["prometheus.yml"], $$"""
            scrape_configs: [{job_name: scraped, scrape_interval: 1s, static_configs: [{targets: ["{{target.LocalEndpoint}}"]}]}]
            """);
        await using ServerProcess server = await ServerProcess.StartAsync(directory["data"], "--prometheus-config", directory["prometheus.yml"]);
        foreach (string request in (string[])["POST /api/v1/import/prometheus?extra_label=job=imported", "PUT /metrics/job/pushed"])
        {
            await server.SendAsync(request, new ByteArrayContent(Body) { Headers = { ContentType = MediaTypeHeaderValue.Parse(ContentType) } });
        }

        string[] imported = await ReadAsync(server, "imported"), scraped = [];
        await Eventually.HoldsAsync(
            async () =>
            {
                await (target.Pending() ? RespondAsync(target) : Task.CompletedTask);
                return (scraped = await ReadAsync(server, "scraped")).Length >= imported.Length;
            },
            TimeSpan.FromMinutes(1),
            () => server.Output);

        Assert.That(imported, Has.Length.EqualTo(15));
        Assert.That(scraped, Is.EquivalentTo(imported));
        Assert.That(await ReadAsync(server, "pushed"), Is.EquivalentTo(imported));
    }

    private static async Task RespondAsync(TcpListener target)
    {
        using Socket socket = await target.AcceptSocketAsync();
        await socket.ReceiveAsync(new byte[4096]);
        await socket.SendAsync((byte[])[.. System.Text.Encoding.UTF8.GetBytes($"HTTP/1.0 200 OK\r\nContent-Type: {ContentType}\r\n\r\n"), .. Body]);
    }

    private static async Task<string[]> ReadAsync(ServerProcess server, string job)
    {
        string query = Uri.EscapeDataString($"last_over_time({{__name__=~'x_.*',job='{job}'}}[5m])");
        return
        [
            .. from series in DataOf(await server.SendAsync($"GET /api/v1/query?query={query}")).GetProperty("result").EnumerateArray()
               let labels = series.GetProperty("metric").EnumerateObject().Where(label => label.Name is not ("job" or "instance"))
               select $"{string.Join(',', labels)} {series.GetProperty("value")[1]}",
        ];
    }

    private static byte[] Family(ReadOnlySpan<byte> name, byte type, byte[] metric) => Field(0, [.. Field(1, name), 3 << 3, type, .. Field(4, metric)])[1..];

    private static byte[] Field(int number, ReadOnlySpan<byte> message) => [(byte)((number << 3) | 2), (byte)message.Length, .. message];

    private static byte[] Number(int field, double value) => [(byte)((field << 3) | 1), .. BitConverter.GetBytes(value)];
}
