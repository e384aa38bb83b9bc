using Tsdb.Testing.Processes;

namespace Tsdb.Testing.Influx;

/// <summary>Starts a real InfluxDB 1.x that listens only on loopback and reports no usage.</summary>
public static class InfluxProcess
{
    /// <summary>The skip reason for tests that need the program.</summary>
    public const string Missing = "influxd was not found on the PATH or in TSDB_PEERS_DIR. See tests/README.md to install it.";

    /// <summary>Starts the program at a path, with its configuration and data in a new directory, and waits until it is ready.</summary>
    /// <param name="path">The program.</param>
    /// <param name="directory">The new directory.</param>
    /// <param name="httpSettings">Further lines for the section <c>[http]</c>.</param>
    public static async Task<PeerProcess> StartAsync(string path, string directory, string httpSettings = "")
    {
        int port = PeerProcess.FreePort();
        string configuration = Path.Combine(Directory.CreateDirectory(directory).FullName, "influxdb.conf");
        await File.WriteAllTextAsync(configuration, $"""
            reporting-disabled = true
            bind-address = "127.0.0.1:{PeerProcess.FreePort()}"
            [meta]
            dir = "meta"
            [data]
            dir = "data"
            wal-dir = "wal"
            query-log-enabled = false
            [monitor]
            store-enabled = false
            [http]
            bind-address = "127.0.0.1:{port}"
            log-enabled = false
            {httpSettings}

            """);
        return await PeerProcess.StartInAsync(directory, path, port, "/ping", "run", "-config", configuration);
    }

    /// <summary>Creates a database in InfluxDB or in this server, and writes lines with nanosecond timestamps to it.</summary>
    /// <exception cref="HttpRequestException">A request failed.</exception>
    public static async Task LoadAsync(HttpClient client, string database, string lines)
    {
        // One shard, since some responses of InfluxDB depend on where its shards end.
        InfluxResponse created = await InfluxResponse.OfAsync(client, database, $"CREATE DATABASE {database} WITH SHARD DURATION 5000w NAME autogen");
        using var content = new StringContent(lines);
        using HttpResponseMessage response = await client.PostAsync($"/write?db={database}", content);
        if (created.Text.Contains("error", StringComparison.Ordinal) || !response.IsSuccessStatusCode)
        {
            throw new HttpRequestException($"{client.BaseAddress} did not load {database}: {created.Text} {await response.Content.ReadAsStringAsync()}");
        }
    }
}
