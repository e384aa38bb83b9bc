using System.Diagnostics;
using Tsdb.EndToEnd.Tests.Clients;
using Tsdb.Testing.Files;
using Tsdb.Testing.Mqtt;
using Tsdb.Testing.Processes;

namespace Tsdb.EndToEnd.Tests.Mqtt;

/// <summary>Measures the cost and the delay of MQTT messages.</summary>
public sealed class MqttFigureTests
{
    private const string Topic = "m/{device}?db=home";

    [Test]
    public async Task Subscribe_ABacklog_IsStoredQuickly()
    {
        LongForm.Require();
        const int Count = 200_000;
        using var directory = new TemporaryDirectory();
        await using Broker broker = await MqttProcesses.StartBrokerAsync(directory.Path);
        await (await MqttProcesses.SubscribeAsync(directory["data"], broker, [Topic])).DisposeAsync();
        var rates = new List<double>();
        for (int run = 1; run <= 3; run++)
        {
            await broker.PublishAsync("m/a", Subscriber.Readings(run * Count, Count));
            await using ServerProcess server = await MqttProcesses.SubscribeAsync(directory["data"], broker, [Topic]);
            await Subscriber.UntilHandledAsync(server, Count);
            using var process = Process.GetProcessById(server.Id);
            rates.Add(Count / process.TotalProcessorTime.TotalSeconds);
            Assert.That(await Subscriber.NumberAsync(server, "SELECT count(n) FROM m"), Is.EqualTo(run * Count));
            await server.TerminateAsync();
            await server.WaitForExitAsync();
        }

        await TestContext.Out.WriteLineAsync($"Messages per CPU second, including the start: {string.Join(", ", rates.Order().Select(rate => $"{rate:F0}"))}.");
        Assert.That(rates.Order().ElementAt(1), Is.AtLeast(ServerProcess.IsNative ? 20_000 : 10_000));
    }

    [Test]
    public async Task Subscribe_AHundredMessagesASecond_AreVisibleSoon()
    {
        LongForm.Require();
        using var directory = new TemporaryDirectory();
        await using Broker broker = await MqttProcesses.StartBrokerAsync(directory.Path);
        await using ServerProcess server = await MqttProcesses.SubscribeAsync(directory["data"], broker, [Topic]);
        string[] arguments = ["-h", "127.0.0.1", "-p", $"{broker.Port}", "-t", "m/a", "-q", "1", "-l"];
        using Process publisher = Process.Start(new ProcessStartInfo(ClientProgram.PathOf("mosquitto_pub"), arguments) { RedirectStandardInput = true })!;
        using var pace = new PeriodicTimer(TimeSpan.FromMilliseconds(10));
        var delays = new List<double>();
        foreach ((int index, string message) in Subscriber.Readings(1, 2000).Index())
        {
            await pace.WaitForNextTickAsync();
            var watch = Stopwatch.StartNew();
            await publisher.StandardInput.WriteLineAsync(message);
            while (await Subscriber.NumberAsync(server, "SELECT last(n) FROM m") <= index)
            {
                Assert.That(watch.Elapsed, Is.LessThan(Eventually.MaxWait));
            }

            delays.Add(watch.Elapsed.TotalMilliseconds);
        }

        publisher.StandardInput.Close();
        await publisher.WaitForExitAsync();
        delays.Sort();
        await TestContext.Out.WriteLineAsync($"Visible after {delays[1000]:F1} ms in the median, and {delays[1980]:F1} ms at p99.");
        Assert.That(delays[1980], Is.AtMost(100));
    }
}
