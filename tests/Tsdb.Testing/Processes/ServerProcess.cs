using System.Diagnostics;
using System.Globalization;
using System.Text.Json;
using System.Text.RegularExpressions;
using Tsdb.Testing.Files;

namespace Tsdb.Testing.Processes;

/// <summary>Runs the real server as a child process, on a free port.</summary>
public sealed partial class ServerProcess : ITestServer
{
    private readonly Process _process;
    private readonly List<string> _output = [];
    private readonly TaskCompletionSource _outputEnded = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly TaskCompletionSource _errorsEnded = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly TaskCompletionSource<Uri> _listening = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly TaskCompletionSource _ready = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly string? _dataDirectory;
    private IDisposable? _machine; // until the process has exited

    private ServerProcess(IEnumerable<string> arguments, ServerEnvironment? environment = null, string? dataDirectory = null)
    {
        _dataDirectory = dataDirectory;
        string[] machine = [];
        if (dataDirectory is not null && environment?.ProgramDirectory is null) // earlier releases do not run on every machine
        {
            (machine, _machine) = PrepareMachine(dataDirectory, [.. environment?.Command ?? [], .. arguments]);
        }

        string[] program = CommandOf(environment?.ProgramDirectory ?? ServerDirectory);
        string[] command = [.. environment?.Command ?? [], .. machine, .. program, .. arguments];
        var start = new ProcessStartInfo(command[0], command[1..]) { RedirectStandardOutput = true, RedirectStandardError = true };
        start.Environment.Remove("TSDB_LONG"); // the server would warn of these as misspelled settings
        start.Environment.Remove("TSDB_SEED");
        start.Environment.Remove("TSDB_SERVER_DIR");
        start.Environment.TryAdd("TSDB__Otlp__Listen", "none"); // the default OTLP ports cannot be shared by concurrent test servers
        start.Environment.TryAdd("DOTNET_TC_QuickJit", "1"); // halves the CPU time of a start, unless the server is native
        _process = new Process { StartInfo = HostOs.AllowTermination(start), EnableRaisingEvents = true };
        _process.OutputDataReceived += (_, line) => Observe(line.Data, _outputEnded);
        _process.ErrorDataReceived += (_, line) => Observe(line.Data, _errorsEnded);
        _process.Exited += (_, _) => _ready.TrySetException(new InvalidOperationException("The server exited before it was ready."));
        _process.Start();
        _process.BeginOutputReadLine();
        _process.BeginErrorReadLine();
    }

    /// <summary>Called with the data directory and all arguments. Returns a command prefix, and what to dispose when the server has exited.</summary>
    public static Func<string, string[], (string[] Command, IDisposable? Machine)> PrepareMachine { get; set; } = (_, _) => ([], null);

    /// <summary>An HTTP client for the server; set once the server is ready.</summary>
    public HttpClient Client { get; private set; } = null!;

    /// <summary>The process ID.</summary>
    public int Id => _process.Id;

    /// <summary>The server's stdout and stderr so far.</summary>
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

    /// <summary>True if the tests run against the native executable.</summary>
    public static bool IsNative => IsNativeIn(ServerDirectory);

    /// <summary>The server built with the tests, unless TSDB_SERVER_DIR names a published one.</summary>
    public static string ServerDirectory => Environment.GetEnvironmentVariable("TSDB_SERVER_DIR") is { Length: > 0 } published
        ? published
        : BuiltDirectory;

    /// <summary>The server built with the tests, which is never native.</summary>
    public static string BuiltDirectory => Path.GetDirectoryName(RepositoryPaths.ProgramOf("src/Tsdb.Server", "Tsdb.Server.dll"))!;

    /// <summary>Returns the command that starts the server in a directory.</summary>
    public static string[] CommandOf(string directory) =>
        IsNativeIn(directory) ? [Path.Combine(directory, "Tsdb.Server")] : ["dotnet", Path.Combine(directory, "Tsdb.Server.dll")];

    /// <summary>Starts a server and waits until it is ready.</summary>
    public static Task<ServerProcess> StartAsync(string dataDirectory, params string[] arguments) => StartAsync(null, dataDirectory, arguments);

    /// <summary>Starts a server in an environment, or on the host if that is null, and waits until it is ready.</summary>
    public static async Task<ServerProcess> StartAsync(ServerEnvironment? environment, string dataDirectory, params string[] arguments)
    {
        string[] socketArguments = environment is null ? [] : ["--listen", $"http://unix:{environment.SocketPath}"];
        var server = new ServerProcess([.. ArgumentsOf(dataDirectory), .. socketArguments, .. arguments], environment, dataDirectory);
        try
        {
            await server._ready.Task.WaitAsync(Eventually.MaxWait);
            server.Client = new HttpClient(environment?.CreateHandler() ?? new SocketsHttpHandler())
            {
                BaseAddress = await server.ListeningAsync(),
                Timeout = Eventually.MaxWait,
            };
            return server;
        }
        catch (Exception error)
        {
            await server.DisposeAsync();
            throw new InvalidOperationException($"The server did not start: {server.Output}", error);
        }
    }

    /// <summary>Starts a server without waiting for it.</summary>
    public static ServerProcess Launch(string dataDirectory, params string[] arguments) =>
        new([.. ArgumentsOf(dataDirectory), .. arguments], dataDirectory: dataDirectory);

    /// <summary>Starts a server with exactly these arguments, under a command such as <c>ip netns exec</c>, without waiting for it.</summary>
    public static ServerProcess LaunchUnder(IReadOnlyList<string> command, IEnumerable<string> arguments) => new(arguments, new ServerEnvironment(command, ""));

    /// <summary>True once the process has exited.</summary>
    public bool HasExited => _process.HasExited;

    /// <summary>Returns the server's address once it listens, which is before its database is open.</summary>
    public Task<Uri> ListeningAsync() => _listening.Task.WaitAsync(Eventually.MaxWait);

    /// <summary>Runs a server that is expected to exit by itself.</summary>
    /// <returns>The exit code, and stdout and stderr.</returns>
    public static async Task<(int ExitCode, string Output)> RunAsync(params string[] arguments)
    {
        await using var server = new ServerProcess(arguments);
        int exitCode = await server.WaitForExitAsync();
        return (exitCode, server.Output);
    }

    /// <summary>The peak resident memory of the process, in bytes.</summary>
    public long PeakMemoryBytes => HostOs.PeakMemoryBytes(_process);

    /// <summary>Lets <see cref="Client"/> create the first access token.</summary>
    public void AllowFirstToken() => FirstToken.Allow(Client, _dataDirectory!);

    /// <summary>Posts line protocol with nanosecond timestamps, without retries; returns the status code.</summary>
    public async Task<int> WriteOnceAsync(string lines)
    {
        using var content = new StringContent(lines);
        using HttpResponseMessage response = await Client.PostAsync("/write?precision=ns", content);
        return (int)response.StatusCode;
    }

    /// <summary>
    /// Posts line protocol with nanosecond timestamps, and retries after the delay in Retry-After, as clients do. Returns the last status code.
    /// </summary>
    public async Task<int> WriteAsync(string lines)
    {
        long start = Stopwatch.GetTimestamp();
        while (true)
        {
            using var content = new StringContent(lines);
            using HttpResponseMessage response = await Client.PostAsync("/write?precision=ns", content);
            if (response.Headers.RetryAfter?.Delta is not { } wait || Stopwatch.GetElapsedTime(start) > Eventually.MaxWait)
            {
                return (int)response.StatusCode;
            }

            await Task.Delay(wait);
        }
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

    /// <summary>Runs an instant query that yields at most one series; returns its value, or NaN if there is none.</summary>
    public async Task<double> QueryNumberAsync(string query, double timeSeconds)
    {
        JsonElement result = await QueryAsync(query, timeSeconds);
        return result.GetArrayLength() == 0 ? double.NaN : double.Parse(result[0].GetProperty("value")[1].GetString()!, CultureInfo.InvariantCulture);
    }

    /// <summary>Kills the process with SIGKILL, and waits for it to exit.</summary>
    public async Task KillAsync()
    {
        _process.Kill();
        await WaitForExitAsync();
    }

    /// <summary>Sends SIGTERM; does not wait for the process to exit.</summary>
    public Task TerminateAsync() => HostOs.TerminateAsync(_process);

    /// <summary>Waits until the process has exited and its output has been read; returns the exit code.</summary>
    public async Task<int> WaitForExitAsync()
    {
        await _process.WaitForExitAsync().WaitAsync(Eventually.MaxWait);
        await Task.WhenAll(_outputEnded.Task, _errorsEnded.Task).WaitAsync(Eventually.MaxWait);
        Interlocked.Exchange(ref _machine, null)?.Dispose();
        return _process.ExitCode;
    }

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        Client?.Dispose();
        if (!_process.HasExited)
        {
            _process.Kill();
        }

        await WaitForExitAsync();
        _process.Dispose();
    }

    private static bool IsNativeIn(string directory) => !File.Exists(Path.Combine(directory, "Tsdb.Server.dll"));

    private static string[] ArgumentsOf(string dataDirectory) => ["--data-dir", dataDirectory, "--listen", "http://127.0.0.1:0"];

    private void Observe(string? line, TaskCompletionSource ended)
    {
        if (line is null)
        {
            ended.TrySetResult();
            return;
        }

        lock (_output)
        {
            _output.Add(line);
        }

        if (ListeningLine().Match(line) is { Success: true } match)
        {
            _listening.TrySetResult(new Uri(match.Groups["url"].Value));
        }

        if (line.Contains("Ready:", StringComparison.Ordinal))
        {
            _ready.TrySetResult();
        }
    }

    [GeneratedRegex("listens on (?<url>http://[0-9.:]+)")]
    private static partial Regex ListeningLine();
}
