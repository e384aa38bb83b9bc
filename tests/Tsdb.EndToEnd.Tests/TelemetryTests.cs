using Tsdb.Testing.Files;
using Tsdb.Testing.Processes;

namespace Tsdb.EndToEnd.Tests;

public sealed class TelemetryTests
{
    private static readonly string[] Exporting = ["OpenTelemetry.Exporter.OpenTelemetryProtocol.dll", "OpenTelemetry.Instrumentation.AspNetCore.dll"];

    [Test]
    public async Task Export_ToAnotherServer_DeliversMetricsLogsRejectionsAndLoadsExporterOnlyInSender()
    {
        using var directory = new TemporaryDirectory();
        var withAssemblies = new ServerEnvironment([], directory["receiver.http"]) { ProgramDirectory = ServerProcess.BuiltDirectory };
        await using ServerProcess receiver = await ServerProcess.StartAsync(withAssemblies, directory["receiver"], "--otlp-listen", "none");
        ServerEnvironment environment = withAssemblies with
        {
            Command = ["env", "OTEL_METRIC_EXPORT_INTERVAL=500", "OTEL_RESOURCE_ATTRIBUTES=service.instance.id=watched"],
            SocketPath = directory["http"],
        };
        await using ServerProcess sender = await ServerProcess.StartAsync(
            environment, directory["sender"], "--otlp-listen", "none", "--telemetry-endpoint", receiver.Client.BaseAddress!.ToString());
        await sender.WriteAsync("room a=1,b=2,c=3");

        const string query = """ingest_samples_written_total{job="tsdb", instance="watched"} == 3""";
        await Eventually.HoldsAsync(
            async () => (await receiver.QueryAsync(query, DateTimeOffset.UtcNow.ToUnixTimeSeconds())).GetArrayLength() == 1
                && sender.Output.Contains("Telemetry export failed", StringComparison.Ordinal), // the receiver accepts neither traces nor logs
            Eventually.MaxWait,
            () => sender.Output);
        Assert.That(HostOs.LoadedFiles(sender.Id), Is.SupersetOf(Exporting)); // proves that the check below can detect them
        Assert.That(HostOs.LoadedFiles(receiver.Id).Intersect(Exporting), Is.Empty);
    }
}
