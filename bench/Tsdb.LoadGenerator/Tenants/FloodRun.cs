using System.Collections.Concurrent;
using System.Diagnostics;
using Tsdb.LoadGenerator.Sending;

namespace Tsdb.LoadGenerator.Tenants;

/// <summary>
/// Measures a tenant that writes at full speed and one that runs dashboard queries, while a third is either idle or exceeds its limits tenfold.
/// </summary>
internal sealed class FloodRun(ServerProcess server, TimeSpan measuredTime)
{
    private const int Excess = 10;
    private const int Hosts = 500; // per tenant with preloaded data
    private const int SamplesPerSecond = 50_000;
    private const int FloodConnections = 20;
    private const long Start = 1_700_000_000;
    private const long End = Start + 3600;

    private static readonly TimeSpan WarmUpTime = TimeSpan.FromSeconds(2); // lets the flooding tenant use up its burst allowance
    private static readonly TimeSpan MeasuredTime = TimeSpan.FromSeconds(8);
    private static readonly TimeSpan PanelInterval = TimeSpan.FromMilliseconds(10);

    private static readonly string[] Panels =
        ["avg by (region) (cpu_usage_0)", "max(max_over_time(cpu_usage_1{rack='3'}[1m]))", "cpu_usage_2{hostname='host_7'}", "sum(rate(cpu_usage_3[5m]))"];

    private readonly string _writer = server.AddTenant("writer");
    private readonly string _reader = server.AddTenant("reader");
    private readonly string _flood = server.AddTenant("flood", $"samples_per_second={SamplesPerSecond}&series={Hosts * HostLines.Fields}&queries=1");
    private readonly byte[][] _floodBodies = [.. Enumerable.Range(0, Excess).Select(part => HostLines.Of(part * Hosts, Hosts))];
    private readonly ConcurrentDictionary<int, int> _floodStatuses = [];

    public static void Run(string program, int pairs, double scale)
    {
        using var server = new ServerProcess(program);
        var run = new FloodRun(server, MeasuredTime * scale);
        run.WriteHistory();
        run.Measure(isFlooded: true); // warm-up
        Pairs.Compare(pairs, ["M samples/s", "panel p99, ms"], run.Measure);
        Console.WriteLine($"flooding tenant's responses by status: {string.Join(' ', run._floodStatuses.OrderBy(entry => entry.Key))}");
    }

    private void WriteHistory()
    {
        using var connection = new Connection(server.Address);
        for (long time = Start; time < End; time += 40)
        {
            connection.Expect(204, server.HeadOf("/write?precision=s", _reader), HostLines.Of(0, Hosts, time));
            connection.Expect(204, server.HeadOf("/write?precision=s", _flood), HostLines.Of(0, Hosts, time));
        }
    }

    private double[] Measure(bool isFlooded)
    {
        using var stop = new CancellationTokenSource(WarmUpTime + measuredTime);
        var clock = Stopwatch.StartNew();
        long samples = 0;
        var panels = new LatencyHistogram();
        Task writing = server.OnConnectionsAsync(4, (number, connection) =>
        {
            (RequestHead head, byte[] body) = (server.HeadOf("/write", _writer), HostLines.Of(number * Hosts, Hosts));
            for (; !stop.IsCancellationRequested; Interlocked.Add(ref samples, clock.Elapsed < WarmUpTime ? 0 : Hosts * HostLines.Fields))
            {
                connection.Expect(204, head, body);
            }
        });
        Task reading = server.OnConnectionsAsync(1, (_, connection) =>
        {
            for (int queryCount = 0; !stop.Token.WaitHandle.WaitOne(PanelInterval); queryCount++)
            {
                long start = Stopwatch.GetTimestamp();
                connection.Expect(200, Query(Panels[queryCount % Panels.Length], step: 30, _reader), []);
                if (clock.Elapsed >= WarmUpTime)
                {
                    panels.Add((long)Stopwatch.GetElapsedTime(start).TotalMicroseconds);
                }
            }
        });
        Task.WhenAll(writing, reading, isFlooded ? FloodAsync(stop.Token) : Task.CompletedTask).GetAwaiter().GetResult();
        return [samples / 1e6 / measuredTime.TotalSeconds, panels.Quantile(0.99) / 1e3];
    }

    private Task FloodAsync(CancellationToken stop)
    {
        TimeSpan interval = TimeSpan.FromSeconds((double)FloodConnections * Hosts * HostLines.Fields / (Excess * SamplesPerSecond));
        Task writing = server.OnConnectionsAsync(FloodConnections, (number, connection) =>
        {
            var clock = Stopwatch.StartNew();
            TimeSpan due = interval * number / FloodConnections;
            for (int sent = number; !stop.WaitHandle.WaitOne((int)Math.Max(0, (due - clock.Elapsed).TotalMilliseconds)); sent++, due += interval)
            {
                Count(connection.Send(server.HeadOf("/write", _flood), _floodBodies[sent % Excess]));
            }
        });
        Task querying = server.OnConnectionsAsync(Excess, (_, connection) =>
        {
            while (!stop.IsCancellationRequested)
            {
                Count(connection.Send(Query("sum(quantile_over_time(0.9, (cpu_usage_0 * cpu_usage_1)[20m:1s]))", step: 1, _flood), []));
            }
        });
        return Task.WhenAll(writing, querying);
    }

    private void Count(int status) => _floodStatuses.AddOrUpdate(status, 1, (_, count) => count + 1);

    private RequestHead Query(string query, int step, string secret) =>
        server.HeadOf($"/api/v1/query_range?query={Uri.EscapeDataString(query)}&start={Start}&end={End}&step={step}", secret);
}
