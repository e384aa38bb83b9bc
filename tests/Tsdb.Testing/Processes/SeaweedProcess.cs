using System.Net;
using System.Text.Json;
using Tsdb.Testing.Files;

namespace Tsdb.Testing.Processes;

/// <summary>Runs a real SeaweedFS with one bucket on the loopback interface. Child processes inherit its credentials.</summary>
public sealed class SeaweedProcess : IAsyncDisposable
{
    /// <summary>Why a test is skipped if <see cref="TryStartAsync"/> returns null.</summary>
    public const string Missing = "SeaweedFS (weed) was not found: run tests/get-clients.sh.";

    /// <summary>The location of the bucket.</summary>
    public const string Bucket = "s3://history";

    private const string AccessKey = "test";
    private const string SecretKey = "test-secret";

    private static readonly string[] Services = ["master", "volume", "filer", "s3"];

    private readonly TemporaryDirectory _directory = new();
    private readonly Dictionary<string, int> _ports = Services.ToDictionary(service => service, _ => PeerProcess.FreePortPair());
    private readonly string _program;
    private PeerProcess? _peer;

    private SeaweedProcess(string program) => _program = program;

    /// <summary>The port of the S3 API.</summary>
    public int Port => _ports["s3"];

    /// <summary>The URL of the S3 API.</summary>
    public string Endpoint => $"http://127.0.0.1:{Port}";

    /// <summary>Starts it and waits until it stores objects; null if the program is not found.</summary>
    public static async Task<SeaweedProcess?> TryStartAsync()
    {
        if (!PeerProcess.TryFind("weed", out string? program))
        {
            return null;
        }

        Environment.SetEnvironmentVariable("AWS_ACCESS_KEY_ID", AccessKey);
        Environment.SetEnvironmentVariable("AWS_SECRET_ACCESS_KEY", SecretKey);
        Environment.SetEnvironmentVariable("AWS_EC2_METADATA_DISABLED", "true");
        var seaweed = new SeaweedProcess(program);
        await File.WriteAllTextAsync(
            seaweed._directory["s3.json"],
            $$"""{"identities":[{"name":"test","credentials":[{"accessKey":"{{AccessKey}}","secretKey":"{{SecretKey}}"}],"actions":["Admin"]}]}""");
        await seaweed.StartAsync();
        return seaweed;
    }

    /// <summary>Starts it again after <see cref="KillAsync"/>.</summary>
    public async Task StartAsync()
    {
        _peer = await PeerProcess.StartInAsync(
            _directory.Path, _program, _ports["filer"], "/",
            [
                "server", "-dir=.", "-ip=127.0.0.1", "-ip.bind=127.0.0.1", "-master.telemetry=false", "-master.electionTimeout=1s",
                "-master.heartbeatInterval=100ms", "-master.volumeSizeLimitMB=1024", "-volume.max=32", "-s3", "-s3.config=s3.json", "-s3.port.iceberg=0",
                "-filer.localSocket=filer.sock", "-s3.localSocket=s3.sock",
                .. _ports.SelectMany(port => (string[])[$"-{port.Key}.port={port.Value}", $"-{port.Key}.port.grpc={port.Value + 1}"]),
            ]);
        await Eventually.HoldsAsync(IsReadyAsync, Eventually.MaxWait, () => $"SeaweedFS did not become ready: {_peer.Output}");
    }

    /// <summary>Kills it, and keeps its data.</summary>
    public async Task KillAsync()
    {
        await (_peer?.DisposeAsync().AsTask() ?? Task.CompletedTask);
        _peer = null;
    }

    /// <summary>Returns the total size of the objects below a prefix of the bucket, as the filer lists them.</summary>
    public async Task<long> SizeOfAsync(string prefix)
    {
        using var request = new HttpRequestMessage(HttpMethod.Get, $"/buckets/history/{prefix}/?limit=10000");
        request.Headers.Add("Accept", "application/json");
        using HttpResponseMessage response = await _peer!.Client.SendAsync(request);
        JsonElement entries = JsonElement.Parse(await response.EnsureSuccessStatusCode().Content.ReadAsStringAsync()).GetProperty("Entries");
        long bytes = 0;
        for (int i = 0; entries.ValueKind == JsonValueKind.Array && i < entries.GetArrayLength(); i++)
        {
            bool isDirectory = entries[i].GetProperty("Mode").GetInt64() >> 31 != 0;
            bytes += isDirectory
                ? await SizeOfAsync($"{prefix}/{Path.GetFileName(entries[i].GetProperty("FullPath").GetString())}")
                : entries[i].GetProperty("FileSize").GetInt64();
        }

        return bytes;
    }

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        await KillAsync();
        _directory.Dispose();
    }

    // The file creates the bucket and its volumes.
    private async Task<bool> IsReadyAsync()
    {
        try
        {
            using var content = new StringContent("ready");
            using HttpResponseMessage written = await _peer!.Client.PutAsync("/buckets/history/ready", content);
            using HttpResponseMessage anonymous = await _peer.Client.GetAsync($"{Endpoint}/history/ready");
            return written.IsSuccessStatusCode && anonymous.StatusCode == HttpStatusCode.Forbidden;
        }
        catch (HttpRequestException)
        {
            return false;
        }
    }
}
