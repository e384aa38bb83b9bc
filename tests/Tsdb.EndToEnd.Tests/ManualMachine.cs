using System.Diagnostics;
using System.Text.Json;
using Tsdb.Testing.Files;
using Tsdb.Testing.Processes;

namespace Tsdb.EndToEnd.Tests;

/// <summary>A machine named in a prompt of the manual, with its own network namespace, host name, <c>/etc/hosts</c> and working directory.</summary>
internal sealed class ManualMachine : IAsyncDisposable
{
    private const string ServerProgram = "server/Tsdb.Server ";

    private readonly string[] _enter; // command prefix that execs its arguments on this machine
    private ServerProcess? _server;
    private string _serverLine = "";
    private string _earlierOutput = "";

    /// <summary>Creates the machine <c>names[number - 1]</c>, with its files below <paramref name="root"/>.</summary>
    public ManualMachine(PrivateNetwork network, int number, string[] names, string root)
    {
        Name = names[number - 1];
        Home = Directory.CreateDirectory(Path.Combine(root, Name)).FullName;
        string hosts = Path.Combine(root, $"{Name}.hosts");
        File.WriteAllLines(
            hosts, ["127.0.0.1 localhost", .. names.Select((name, i) => $"{PrivateNetwork.AddressOf(i + 1)} {name}.example.org {name}")]);
        const string Setup = """hostname "$1" && mount --bind "$2" /etc/hosts && cd "$3" && shift 3 && exec "$@" """;
        _enter = [.. network.CommandOf(number), "unshare", "--uts", "--mount", "sh", "-c", Setup, "sh", Name, hosts, Home];
    }

    /// <summary>The host name.</summary>
    public string Name { get; }

    /// <summary>The working directory of all commands.</summary>
    public string Home { get; }

    /// <summary>The output of the machine's servers so far.</summary>
    public string Log => $"{Name.ToUpperInvariant()}\n{_earlierOutput}{_server?.Output}";

    /// <summary>Runs a command line. A server is left running once it is ready, or waits for a second node; any other command must exit with 0.</summary>
    /// <returns>The command's output; empty for a server.</returns>
    public async Task<string> TypeAsync(string line)
    {
        if (!line.StartsWith(ServerProgram, StringComparison.Ordinal))
        {
            (int exitCode, string output) = await RunAsync(line);
            Assert.That(exitCode, Is.Zero, () => $"{Name}$ {line}\n{output}\n{Log}");
            return output;
        }

        Assert.That(_server, Is.Null, $"A server is still running at: {Name}$ {line}");
        _server = Launch(_serverLine = line);
        await (line.Contains("--cluster-init", StringComparison.Ordinal) ? WaitUntilFormingAsync() : WaitUntilReadyAsync());
        return "";
    }

    /// <summary>Starts a server without waiting for it. The caller disposes it.</summary>
    public ServerProcess Launch(string line) => ServerProcess.LaunchUnder(_enter, line[ServerProgram.Length..].Split(' '));

    /// <summary>Runs a command line in a shell that defines <c>tsdb</c>.</summary>
    public async Task<(int ExitCode, string Output)> RunAsync(string line)
    {
        string script = $$"""tsdb() { dotnet "$0" "$@"; }; exec 2>&1; {{line}}""";
        string tool = RepositoryPaths.ProgramOf("tools/Tsdb.Tool", "tsdb.dll");
        var start = new ProcessStartInfo(_enter[0], [.. _enter[1..], "sh", "-c", script, tool]) { RedirectStandardOutput = true, RedirectStandardError = true };
        using Process process = Process.Start(start)!;
        Task<string> errors = process.StandardError.ReadToEndAsync();
        string output = await process.StandardOutput.ReadToEndAsync();
        await process.WaitForExitAsync();
        return (process.ExitCode, output + await errors);
    }

    /// <summary>Sends a request to the local server's default port, a POST if it has a body. The status is 0 if there is no response.</summary>
    public async Task<(int Status, string Body)> RequestAsync(string path, string? body = null)
    {
        string data = body is null ? "" : $"--data-binary '{body}'";
        (_, string output) = await RunAsync($"curl -sg --noproxy '*' -m 60 -w '%{{http_code}}' {data} 'http://127.0.0.1:9201{path}'");
        return (int.TryParse(output.AsSpan(Math.Max(0, output.Length - 3)), out int status) ? status : 0, output[..Math.Max(0, output.Length - 3)]);
    }

    /// <summary>Returns the <c>data</c> member of a response, and asserts status 200.</summary>
    public async Task<JsonElement> GetDataAsync(string path)
    {
        (int status, string body) = await RequestAsync(path);
        Assert.That(status, Is.EqualTo(200), () => $"{path}: {body}\n{Log}");
        return JsonElement.Parse(body).GetProperty("data");
    }

    /// <summary>Repeats a request until it returns the given status; fails if the server exits.</summary>
    public Task WaitForStatusAsync(int status, string path, string? body = null) => Eventually.HoldsAsync(
        async () => _server!.HasExited ? throw new InvalidOperationException($"The server exited.\n{Log}") : (await RequestAsync(path, body)).Status == status,
        TimeSpan.FromMinutes(2),
        () => $"{path} does not return {status}.\n{Log}");

    /// <summary>Waits until <c>/-/ready</c> returns 200.</summary>
    public Task WaitUntilReadyAsync() => WaitForStatusAsync(200, "/-/ready");

    /// <summary>Stops the server with SIGTERM, and starts it with the same command line.</summary>
    public async Task RestartAsync()
    {
        await _server!.TerminateAsync();
        Assert.That(await _server.WaitForExitAsync(), Is.Zero, () => Log);
        await KillAsync();
        await TypeAsync(_serverLine);
    }

    /// <summary>Kills the server, if one runs.</summary>
    public async Task KillAsync()
    {
        if (_server is { } server)
        {
            _server = null;
            await server.DisposeAsync();
            _earlierOutput += server.Output + '\n';
        }
    }

    /// <inheritdoc/>
    public async ValueTask DisposeAsync() => await KillAsync();

    private Task WaitUntilFormingAsync() => Eventually.HoldsAsync(
        async () => (await RequestAsync("/-/ready")).Body.Contains("waits until 2 nodes", StringComparison.Ordinal),
        TimeSpan.FromMinutes(2),
        () => $"The first node does not wait for a second one.\n{Log}");
}
