using System.Diagnostics;
using System.Globalization;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Tsdb.Testing.Files;
using Tsdb.Testing.Processes;

namespace Tsdb.EndToEnd.Tests;

/// <summary>The server under nohup, without IPv6, and without a working directory.</summary>
[Platform("Linux")]
public sealed class InheritedEnvironmentTests
{
    [Test]
    public async Task HangUp_UnderNohup_ReloadsEverything()
    {
        using var directory = new TemporaryDirectory();
        WriteCertificate(directory["tls.pem"], 4_000_000_000);
        await File.WriteAllTextAsync(directory["p.yml"], "");
        await using ServerProcess server = ServerProcess.LaunchUnder(
            ["nohup"],
            [
                "--data-dir", directory["data"], "--listen", "http://127.0.0.1:0", "--otlp-listen", "https://127.0.0.1:0",
                "--tls-certificate", directory["tls.pem"], "--prometheus-config", directory["p.yml"], "--query-log-file", directory["queries"],
            ]);
        using var client = new HttpClient { BaseAddress = await server.ListeningAsync() };
        await UntilExpiryAsync(4_000_000_000);

        WriteCertificate(directory["tls.pem"], 4_100_000_000);
        await File.WriteAllTextAsync(directory["p.yml"], "global: {scrape_interval: 42s}");
        File.Move(directory["queries"], directory["rotated"]);
        using var kill = Process.Start("kill", ["-HUP", $"{server.Id}"]);
        await Eventually.HoldsAsync(() => Task.FromResult(File.Exists(directory["queries"])), Eventually.MaxWait, () => server.Output);

        await UntilExpiryAsync(4_100_000_000);
        Assert.That(await client.GetStringAsync("/api/v1/status/config"), Does.Contain("42s"));

        Task UntilExpiryAsync(long seconds) => Eventually.HoldsAsync(
            async () => (await client.GetStringAsync("/metrics")).Split('\n').Any(line =>
                line.StartsWith("tsdb_tls_certificate_expiry_timestamp_seconds{", StringComparison.Ordinal)
                && double.Parse(line.Split(' ')[1], CultureInfo.InvariantCulture) == seconds),
            Eventually.MaxWait,
            () => server.Output);
    }

    [Test]
    public async Task AllAddresses_WithoutIPv6_AreThoseOfIPv4()
    {
        using var directory = new TemporaryDirectory();
        await using ServerProcess server = ServerProcess.LaunchUnder(
            ["env", "DOTNET_SYSTEM_NET_DISABLEIPV6=1"],
            ["--data-dir", directory["data"], "--listen", "http://[::]:0", "--otlp-listen", "[::]:0", "--anonymous", "none"]);

        await server.WaitForLogAsync("listens on ");
        await server.WaitForLogAsync("OTLP/gRPC metrics on ");
        Assert.That(server.Output, Does.Contain("listens on http://0.0.0.0:").And.Contain("OTLP/gRPC metrics on http://0.0.0.0:"));
    }

    [Test]
    public async Task Start_InADeletedDirectory_NamesIt()
    {
        using var directory = new TemporaryDirectory();
        await using ServerProcess server = ServerProcess.LaunchUnder(
            ["sh", "-c", "mkdir \"$0\" && cd \"$0\" && rmdir \"$0\" && exec \"$@\"", directory["gone"]], []);

        Assert.That(await server.WaitForExitAsync(), Is.EqualTo(1));
        Assert.That(server.Output, Does.Contain("working directory was deleted").And.Not.Contain("   at "));
    }

    // The time of the file never changes, so only a signal reloads it.
    private static void WriteCertificate(string path, long expirySeconds)
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        using X509Certificate2 certificate = new CertificateRequest("CN=test", key, HashAlgorithmName.SHA256)
            .CreateSelfSigned(DateTimeOffset.UnixEpoch, DateTimeOffset.FromUnixTimeSeconds(expirySeconds));
        File.WriteAllText(path, $"{certificate.ExportCertificatePem()}\n{key.ExportPkcs8PrivateKeyPem()}\n");
        File.SetLastWriteTimeUtc(path, DateTime.UnixEpoch);
    }
}
