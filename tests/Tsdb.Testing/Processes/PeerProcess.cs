using System.Diagnostics;
using System.Diagnostics.CodeAnalysis;
using System.Globalization;
using System.Text.Json;

namespace Tsdb.Testing.Processes;

/// <summary>Runs a third-party program, such as Prometheus or vmagent, as a child process.</summary>
public sealed class PeerProcess : IAsyncDisposable
{
    private readonly Process _process;
    private readonly List<string> _output = [];

    private PeerProcess(string directory, string path, Uri address, IEnumerable<string> arguments)
    {
        var start = new ProcessStartInfo(path, arguments) { WorkingDirectory = directory, RedirectStandardOutput = true, RedirectStandardError = true };
        _process = new Process { StartInfo = HostOs.AllowTermination(start) };
        _process.OutputDataReceived += (_, line) => Observe(line.Data);
        _process.ErrorDataReceived += (_, line) => Observe(line.Data);
        _process.Start();
        _process.BeginOutputReadLine();
        _process.BeginErrorReadLine();
        Client = new HttpClient { BaseAddress = address, Timeout = Eventually.MaxWait };
    }

    /// <summary>An HTTP client for the program.</summary>
    public HttpClient Client { get; }

    /// <summary>The program's stdout and stderr so far.</summary>
    public string Output
    {
        get
        {
            lock (_output)
            {
                return string.Join('\n', _output);
            }
        }
    }

    /// <summary>Searches for a program on the PATH, in TSDB_PEERS_DIR, and in the directory where the comparison benchmarks unpack it.</summary>
    public static bool TryFind(string program, [NotNullWhen(true)] out string? path)
    {
        string home = Environment.GetFolderPath(Environment.SpecialFolder.UserProfile);
        IEnumerable<string?> directories =
        [
            .. (Environment.GetEnvironmentVariable("PATH") ?? "").Split(Path.PathSeparator),
            Environment.GetEnvironmentVariable("TSDB_PEERS_DIR"),
            Path.Combine(home, ".cache", "tsdb-peers", "usr", "bin"),
        ];
        path = directories.Where(directory => !string.IsNullOrEmpty(directory)).Select(directory => Path.Combine(directory!, program))
            .FirstOrDefault(File.Exists);
        return path is not null;
    }

    /// <summary>Returns a free port that no other test is given.</summary>
    public static int FreePort() => ReservedPorts.TakePair();

    /// <summary>Returns the first of two consecutive free ports; a cluster member uses the second one for Raft.</summary>
    public static int FreePortPair() => ReservedPorts.TakePair();

    /// <summary>Returns a value for <c>--cluster-listen</c>. With port 0, the next port, which Raft takes, may belong to any other socket.</summary>
    public static string FreeClusterAddress() => $"127.0.0.1:{FreePortPair()}";

    /// <summary>Starts a program and waits until its readiness path returns a success status.</summary>
    public static Task<PeerProcess> StartAsync(string path, int port, string readyPath, params string[] arguments) =>
        StartInAsync(directory: "", path, port, readyPath, arguments);

    /// <summary>Like <see cref="StartAsync"/>, in a working directory.</summary>
    public static async Task<PeerProcess> StartInAsync(string directory, string path, int port, string readyPath, params string[] arguments)
    {
        var peer = new PeerProcess(directory, path, new Uri($"http://127.0.0.1:{port}"), arguments);
        await Eventually.HoldsAsync(() => peer.IsReadyAsync(readyPath), Eventually.MaxWait, () => $"{path} did not become ready: {peer.Output}");
        return peer;
    }

    /// <summary>Runs an instant query; returns the <c>result</c> member of the response.</summary>
    public async Task<JsonElement> QueryAsync(string query, double timeSeconds)
    {
        string time = timeSeconds.ToString(CultureInfo.InvariantCulture);
        using var form = new FormUrlEncodedContent([KeyValuePair.Create("query", query), KeyValuePair.Create("time", time)]);
        using HttpResponseMessage response = await Client.PostAsync("/api/v1/query", form);
        string text = await response.Content.ReadAsStringAsync();
        if (!response.IsSuccessStatusCode)
        {
            throw new HttpRequestException($"The query failed with {response.StatusCode}: {text}");
        }

        return JsonElement.Parse(text).GetProperty("data").GetProperty("result");
    }

    /// <summary>Sends SIGTERM and waits for the process to exit, which lets it flush its queues.</summary>
    public async Task TerminateAsync()
    {
        await HostOs.TerminateAsync(_process);
        await _process.WaitForExitAsync().WaitAsync(Eventually.MaxWait);
    }

    /// <summary>Sends SIGKILL and waits for the process to exit.</summary>
    public async Task KillAsync()
    {
        if (!_process.HasExited)
        {
            _process.Kill();
            await _process.WaitForExitAsync().WaitAsync(Eventually.MaxWait);
        }
    }

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        Client.Dispose();
        await KillAsync();
        _process.Dispose();
    }

    private async Task<bool> IsReadyAsync(string path)
    {
        try
        {
            using HttpResponseMessage response = await Client.GetAsync(path);
            return response.IsSuccessStatusCode;
        }
        catch (HttpRequestException)
        {
            return false;
        }
    }

    private void Observe(string? line)
    {
        lock (_output)
        {
            _output.Add(line ?? "");
        }
    }
}
