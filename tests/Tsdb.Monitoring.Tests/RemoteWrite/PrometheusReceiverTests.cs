using System.Text.Json;
using Tsdb.Model.Histograms;
using Tsdb.Model.Labels;
using Tsdb.Model.Metadata;
using Tsdb.Model.Samples;
using Tsdb.Model.Time;
using Tsdb.Testing.Files;
using Tsdb.Testing.Processes;
using static Tsdb.Monitoring.Tests.RemoteWrite.SendingNode;

namespace Tsdb.Monitoring.Tests.RemoteWrite;

public sealed class PrometheusReceiverTests
{
    [Test]
    public async Task Send_BothProtocols_PrometheusStoresEveryKindOfData()
    {
        using var directory = new TemporaryDirectory();
        await using PeerProcess prometheus = await StartAsync(directory);
        await using SendingNode node = await OpenAsync();
        DateTimeOffset start = node.Host.Time.Start;
        await node.StartAsync(
            EntryFor("1", "send_native_histograms: true") + EntryFor("2", "protobuf_message: io.prometheus.write.v2.Request"), ("site", "é"));

        node.Database.Metadata.Set("hits"u8, MetricType.Counter, "Hits."u8, []);
        node.Database.Write(LabelSet.OfMetric("ended"), start.AddSeconds(-20), 1);
        node.Database.Write(LabelSet.OfMetric("ended"), start.AddSeconds(-10), StalenessMarker.Value);
        node.Database.Write(LabelSet.OfMetric("latency"), start, new IntegerHistogram
        {
            Schema = 0,
            Count = 5,
            Sum = 8,
            PositiveSpans = new HistogramSpan[] { new(0, 2) },
            PositiveCounts = new ulong[] { 3, 2 },
        });
        await node.WriteAsync("hits_total", -30, -20);
        await UntilAsync("hits_total", "-20");
        node.Database.Exemplars.Add(LabelSet.OfMetric("hits_total").Canonical, LabelSet.Of(("trace", "t1")).Canonical, Timestamps.FromDateTimeOffset(start), 3);

        // As after a failover: a repeated sample, which Prometheus rejects, travels with a new one.
        await node.WriteAsync("hits_total", -30, -10);
        await UntilAsync("hits_total", "-10");
        await UntilAsync("count_over_time(hits_total[1m])", "3");
        await UntilAsync("histogram_count(latency) + histogram_sum(latency) + histogram_fraction(1, 2, latency)", "13.4");
        await UntilAsync("last_over_time(ended[1m]) unless ended", "1");
        await node.Host.UntilAsync(() => node.Host.Metric("prometheus_remote_storage_samples_pending") == 0
            && node.Host.Metric("prometheus_remote_storage_exemplars") >= 2);

        JsonElement exemplars = JsonElement.Parse(await prometheus.Client.GetStringAsync("/api/v1/query_exemplars?query=hits_total"));
        Assert.That(
            exemplars.GetProperty("data").EnumerateArray().Select(series => series.GetProperty("exemplars")[0].GetProperty("labels").GetRawText()),
            Is.EqualTo(["""{"trace":"t1"}""", """{"trace":"t1"}"""]));
        Assert.That(node.Host.Metric("prometheus_remote_storage_samples_failed"), Is.EqualTo(2), node.Host.Log);

        string EntryFor(string protocol, string more) => Entry(
            prometheus.Client.BaseAddress!.Authority, $"send_exemplars: true, write_relabel_configs: [{{target_label: v, replacement: {protocol}}}], {more}");

        Task UntilAsync(string query, string value) => node.Host.UntilAsync(
            async () => (await prometheus.QueryAsync(query, start.ToUnixTimeSeconds())).EnumerateArray()
                .Count(series => series.GetProperty("metric").GetProperty("site").GetString() == "é"
                    && series.GetProperty("value")[1].GetString() == value) == 2,
            stepSeconds: 2);
    }

    private static async Task<PeerProcess> StartAsync(TemporaryDirectory directory)
    {
        string program = PeerProcess.TryFind("prometheus", out string? found) ? found : throw new IgnoreException("Prometheus was not found.");
        await File.WriteAllTextAsync(directory["empty.yml"], "");
        int port = PeerProcess.FreePort();
        return await PeerProcess.StartAsync(
            program, port, "/-/ready", $"--config.file={directory["empty.yml"]}", $"--storage.tsdb.path={directory["data"]}",
            $"--web.listen-address=127.0.0.1:{port}", "--web.enable-remote-write-receiver", "--enable-feature=native-histograms,exemplar-storage");
    }
}
