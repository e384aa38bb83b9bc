using InfluxDB.Client;
using InfluxDB.Client.Api.Domain;
using InfluxDB.Client.Writes;
using Tsdb.Client;

namespace Tsdb.EndToEnd.Tests.Clients.Api;

/// <summary>Compares the samples per CPU second of this process with those of InfluxDB.Client. Both write to the same server, without compression.</summary>
[NonParallelizable]
public sealed class ClientSpeedTests
{
    private const int Samples = 1_000_000;
    private const int InfluxBatch = 5000; // the size that InfluxDB recommends
    private const int WarmUpRounds = 4; // until then, the JIT compiler uses more CPU time than the clients
    private const int Rounds = 5;

    private static readonly DateTime Start = new(2026, 1, 1, 0, 0, 0, DateTimeKind.Utc);
    private static readonly string[] Hosts = [.. Enumerable.Range(0, 1000).Select(i => $"host-{i}")];

    // A third each: integers, two decimals, and all 17 digits.
    private static readonly double[] Values =
        [.. Enumerable.Range(0, 9973).Select(i => i % 3 == 2 ? Math.Sin(i) * 1000 : Math.Round(Math.Sin(i) * 1000, i % 3 * 2))];

    [Test]
    public async Task Write_BesideInfluxDbClient_IsThreeTimesAsEfficient()
    {
        LongForm.Require();
        await using var client = new TsdbClient(SharedServer.Address);
        using var influx = new InfluxDBClient(SharedServer.Address, "any token");
        WriteApiAsync api = influx.GetWriteApiAsync();
        List<double> ours = [], points = [], records = [];
        for (int round = 0; round < WarmUpRounds + Rounds; round++)
        {
            ours.Add(await MeasureAsync(client, $"speed_client_{round}", async metric =>
            {
                for (int i = 0; i < Samples; i++)
                {
                    client.Write(metric, TimeOf(i), Values[i % Values.Length], ("host", Hosts[i % Hosts.Length]), ("region", "eu-west"));
                }

                await client.SyncAsync();
            }));
            points.Add(await MeasureAsync(client, $"speed_points_{round}", metric => InBatchesAsync(
                i => PointData.Measurement(metric).Tag("host", Hosts[i % Hosts.Length]).Tag("region", "eu-west").Field("value", Values[i % Values.Length])
                    .Timestamp(TimeOf(i), WritePrecision.Ns),
                batch => api.WritePointsAsync(batch, "speed", "home"))));
            records.Add(await MeasureAsync(client, $"speed_records_{round}", metric => InBatchesAsync(
                i => $"{metric},host={Hosts[i % Hosts.Length]},region=eu-west value={Values[i % Values.Length]} {(TimeOf(i) - DateTime.UnixEpoch).Ticks * 100}",
                batch => api.WriteRecordsAsync(batch, WritePrecision.Ns, "speed", "home"))));
        }

        TestContext.Out.WriteLine(
            $"Samples per client CPU second: Tsdb.Client {Median(ours):N0}; InfluxDB.Client {Median(points):N0} with points " +
            $"({Median(ours) / Median(points):F1} times), {Median(records):N0} with hand-formatted lines ({Median(ours) / Median(records):F1} times).");
        Assert.That(Median(ours) / Math.Max(Median(points), Median(records)), Is.GreaterThanOrEqualTo(3));

        static double Median(List<double> rates) => rates.Skip(WarmUpRounds).Order().ElementAt(Rounds / 2);
    }

    private static DateTime TimeOf(int sample) => Start.AddSeconds(sample / Hosts.Length);

    private static async Task InBatchesAsync<T>(Func<int, T> create, Func<List<T>, Task> send)
    {
        for (int first = 0; first < Samples; first += InfluxBatch)
        {
            await send([.. Enumerable.Range(first, InfluxBatch).Select(create)]);
        }
    }

    private static async Task<double> MeasureAsync(TsdbClient client, string metric, Func<string, Task> write)
    {
        GC.Collect();
        TimeSpan before = Environment.CpuUsage.TotalTime;
        await write(metric);
        double rate = Samples / (Environment.CpuUsage.TotalTime - before).TotalSeconds;
        Assert.That((await client.QueryAsync($"sum(count_over_time({metric}[1h]))", TimeOf(Samples))).Series.Single().Value, Is.EqualTo(Samples));
        return rate;
    }
}
