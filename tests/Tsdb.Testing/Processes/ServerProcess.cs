using System.Diagnostics;
using System.Globalization;
using System.Text.Json;
using System.Text.RegularExpressions;
using Tsdb.Testing.Files;

namespace Tsdb.Testing.Processes;

/// <summary>The real server in a process of its own, on a free port.</summary>
public sealed partial class ServerProcess : IAsyncDisposable
{
    private readonly Process _process;
    private readonly List<string> _output = [];
    private readonly TaskCompletionSource _outputEnded = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly TaskCompletionSource _errorsEnded = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly TaskCompletionSource<Uri> _listening = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly TaskCompletionSource _ready = new(TaskCreationOptions.RunContinuationsAsynchronously);

    private ServerProcess(IEnumerable<string> arguments, ServerPlace? place = null)
    {
        string program = place?.ProgramDirectory is { } directory ? Path.Combine(directory, "Tsdb.Server.dll") : ServerPath;
        string[] command = [.. place?.Command ?? [], "dotnet", program, .. arguments];
        var start = new ProcessStartInfo(command[0], command[1..]) { RedirectStandardOutput = true, RedirectStandardError = true };
        start.Environment.TryAdd("TSDB__Otlp__Listen", "none"); // there is one such port on a machine, and many servers under test

        // Unless it is published, the server is not ReadyToRun: with the runtime's default tiering, a start takes half the CPU time.
        start.Environment.TryAdd("DOTNET_TC_QuickJit", "1");
        start.Environment.TryAdd("DOTNET_TC_CallCountingDelayMs", "0x64");
        if (place?.ProgramDirectory is null && Environment.GetEnvironmentVariable("TSDB_SERVER_DIR") is not { Length: > 0 })
        {
            start.Environment.TryAdd("TSDB__Query__WarmUp", "false"); // it compiles the whole query engine, of which a test needs little
        }

        _process = new Process { StartInfo = OwnSystem.Endable(start), EnableRaisingEvents = true };
        _process.OutputDataReceived += (_, line) => Observe(line.Data, _outputEnded);
        _process.ErrorDataReceived += (_, line) => Observe(line.Data, _errorsEnded);
        _process.Exited += (_, _) => _ready.TrySetException(new InvalidOperationException("The server ended before it was ready."));
        _process.Start();
        _process.BeginOutputReadLine();
        _process.BeginErrorReadLine();
    }

    /// <summary>A client of the server; valid once it is ready.</summary>
    public HttpClient Client { get; private set; } = null!;

    /// <summary>The process's number.</summary>
    public int Id => _process.Id;

    /// <summary>Everything the server printed so far.</summary>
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

    // The one built with the tests, unless a published one is named.
    private static string ServerPath
    {
        get
        {
            if (Environment.GetEnvironmentVariable("TSDB_SERVER_DIR") is { Length: > 0 } published)
            {
                return Path.Combine(published, "Tsdb.Server.dll");
            }

            return RepositoryPaths.ProgramOf("src/Tsdb.Server", "Tsdb.Server.dll");
        }
    }

    /// <summary>Starts a server and waits until it is ready.</summary>
    public static Task<ServerProcess> StartAsync(string dataDirectory, params string[] arguments) => StartAsync(null, dataDirectory, arguments);

    /// <summary>Starts a server at a place, null for a free port of this machine, and waits until it is ready.</summary>
    public static async Task<ServerProcess> StartAsync(ServerPlace? place, string dataDirectory, params string[] arguments)
    {
        string[] own = place is null ? [] : ["--listen", $"http://unix:{place.SocketPath}"];
        var server = new ServerProcess([.. ArgumentsOf(dataDirectory), .. own, .. arguments], place);
        try
        {
            await server._ready.Task.WaitAsync(Eventually.Patience);
            server.Client = new HttpClient(place?.CreateHandler() ?? new SocketsHttpHandler())
            {
                BaseAddress = await server.ListeningAsync(),
                Timeout = Eventually.Patience,
            };
            return server;
        }
        catch (Exception error)
        {
            await server.DisposeAsync();
            throw new InvalidOperationException($"The server did not start: {server.Output}", error);
        }
    }

    /// <summary>Starts a server and does not wait for anything.</summary>
    public static ServerProcess Launch(string dataDirectory, params string[] arguments) =>
        new([.. ArgumentsOf(dataDirectory), .. arguments]);

    /// <summary>Starts a server with exactly these arguments, under a command such as <c>ip netns exec</c>, and does not wait for anything.</summary>
    public static ServerProcess LaunchUnder(IReadOnlyList<string> command, IEnumerable<string> arguments) => new(arguments, new ServerPlace(command, ""));

    /// <summary>True once the process has ended.</summary>
    public bool HasExited => _process.HasExited;

    /// <summary>Completes when the server listens, which it does before its database is open; gives its address.</summary>
    public Task<Uri> ListeningAsync() => _listening.Task.WaitAsync(Eventually.Patience);

    /// <summary>Runs a server that is expected to end by itself.</summary>
    /// <returns>Its exit code and all it printed.</returns>
    public static async Task<(int ExitCode, string Output)> RunAsync(params string[] arguments)
    {
        await using var server = new ServerProcess(arguments);
        int exitCode = await server.WaitForExitAsync();
        return (exitCode, server.Output);
    }

    /// <summary>The most memory, in bytes, the process ever had in use.</summary>
    public long PeakMemoryBytes => OwnSystem.PeakMemoryBytes(_process);

    /// <summary>Posts line protocol with timestamps in nanoseconds once; returns the status.</summary>
    public async Task<int> WriteOnceAsync(string lines)
    {
        using var content = new StringContent(lines);
        using HttpResponseMessage response = await Client.PostAsync("/write?precision=ns", content);
        return (int)response.StatusCode;
    }

    /// <summary>
    /// Posts line protocol with timestamps in nanoseconds as clients do: what is refused for a while is sent again after the time the server asks for.
    /// Returns the last status.
    /// </summary>
    public async Task<int> WriteAsync(string lines)
    {
        long start = Stopwatch.GetTimestamp();
        while (true)
        {
            using var content = new StringContent(lines);
            using HttpResponseMessage response = await Client.PostAsync("/write?precision=ns", content);
            if (response.Headers.RetryAfter?.Delta is not { } wait || Stopwatch.GetElapsedTime(start) > Eventually.Patience)
            {
                return (int)response.StatusCode;
            }

            await Task.Delay(wait);
        }
    }

    /// <summary>Evaluates an expression; returns the result's JSON.</summary>
    public async Task<JsonElement> QueryAsync(string query, double timeSeconds)
    {
        string time = timeSeconds.ToString(CultureInfo.InvariantCulture);
        using var form = new FormUrlEncodedContent([KeyValuePair.Create("query", query), KeyValuePair.Create("time", time)]);
        using HttpResponseMessage response = await Client.PostAsync("/api/v1/query", form);
        string text = await response.Content.ReadAsStringAsync();
        if (!response.IsSuccessStatusCode)
        {
            throw new HttpRequestException($"The query is answered {response.StatusCode}: {text}");
        }

        return JsonDocument.Parse(text).RootElement.GetProperty("data").GetProperty("result");
    }

    /// <summary>Evaluates an expression that gives one series or none; returns its value, NaN for none.</summary>
    public async Task<double> QueryNumberAsync(string query, double timeSeconds)
    {
        JsonElement result = await QueryAsync(query, timeSeconds);
        return result.GetArrayLength() == 0 ? double.NaN : double.Parse(result[0].GetProperty("value")[1].GetString()!, CultureInfo.InvariantCulture);
    }

    /// <summary>Ends the process at once, as kill -9 does.</summary>
    public async Task KillAsync()
    {
        _process.Kill();
        await WaitForExitAsync();
    }

    /// <summary>Asks the process to end, as kill does; completes when the signal is sent.</summary>
    public Task TerminateAsync() => OwnSystem.AskToEndAsync(_process);

    /// <summary>Waits for the process's end, and until all it printed has been read; returns its exit code.</summary>
    public async Task<int> WaitForExitAsync()
    {
        await _process.WaitForExitAsync().WaitAsync(Eventually.Patience);
        await Task.WhenAll(_outputEnded.Task, _errorsEnded.Task).WaitAsync(Eventually.Patience);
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
