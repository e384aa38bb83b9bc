using System.Diagnostics;
using System.Globalization;
using Tsdb.EndToEnd.Tests.Clients;
using Tsdb.Testing.Files;
using Tsdb.Testing.Processes;

namespace Tsdb.EndToEnd.Tests.Examples;

/// <summary>The terminal of a reader of the manual: one shell, with <c>tsdb</c>, <c>server/Tsdb.Server</c> and <c>data-samples</c>.</summary>
/// <remarks>It has a network of its own, so the printed addresses work unchanged. Its processes end with it.</remarks>
internal sealed class ReaderTerminal : IAsyncDisposable
{
    private static readonly string[] Isolated = ["--map-root-user", "--net", "--pid", "--fork", "--kill-child", "--mount-proc"];

    private readonly TemporaryDirectory _directory = new();
    private readonly Process _shell;
    private int _commands;

    private ReaderTerminal(IEnumerable<string> peers)
    {
        string home = Directory.CreateDirectory(_directory["home"]).FullName;
        Directory.CreateSymbolicLink(Path.Combine(home, "data-samples"), Path.Combine(RepositoryPaths.Root, "data-samples"));
        Install("bin/tsdb", $"dotnet '{RepositoryPaths.ProgramOf("tools/Tsdb.Tool", "tsdb.dll")}'");
        Install("home/server/Tsdb.Server", string.Join(' ', ServerProcess.CommandOf(ServerProcess.ServerDirectory).Select(word => $"'{word}'")));
        Install("bin/curl", $"'{ClientProgram.PathOf("curl")}' --no-progress-meter"); // as in a terminal
        foreach (string peer in peers)
        {
            Install($"bin/{peer}", $"'{ClientProgram.PathOf(peer)}'");
        }

        string path = $"{_directory["bin"]}:{Environment.GetEnvironmentVariable("PATH")}";
        _shell = Process.Start(new ProcessStartInfo(ClientProgram.PathOf("unshare"), [.. Isolated, "bash"])
        {
            WorkingDirectory = home,
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
            Environment = { ["HOME"] = home, ["PATH"] = path, ["TZ"] = "UTC", ["NO_COLOR"] = "1" },
        })!;
    }

    /// <summary>All that the commands have printed so far, including the logs of servers.</summary>
    public string Screen => string.Concat(Enumerable.Range(1, _commands).Select(number => File.ReadAllText(_directory[$"{number}.out"])));

    /// <summary>Opens a terminal, or skips the test if the system does not allow that.</summary>
    /// <param name="peers">The third-party programs that the commands use.</param>
    public static async Task<ReaderTerminal> OpenAsync(string[] peers)
    {
        ClientProgram.Require(["bash", "curl", "unshare", "ip", .. peers]);
        (int exitCode, string reason) = await ClientProgram.RunAsync(Path.GetTempPath(), ClientProgram.PathOf("unshare"), [.. Isolated, "true"]);
        if (exitCode != 0)
        {
            throw new IgnoreException($"The terminal needs user, network and PID namespaces: {reason}");
        }

        var terminal = new ReaderTerminal(peers);
        await terminal.RunAsync($"'{ClientProgram.PathOf("ip")}' link set lo up");
        return terminal;
    }

    /// <summary>Returns the exit code of a command, and its standard output and error.</summary>
    public async Task<(int ExitCode, string Output)> RunAsync(string command)
    {
        (string script, string output) = (_directory["command"], _directory[$"{++_commands}.out"]);
        await File.WriteAllTextAsync(script, command + "\n");
        await _shell.StandardInput.WriteLineAsync($". '{script}' < /dev/null > '{output}' 2>&1; echo $?");
        string? status = await _shell.StandardOutput.ReadLineAsync().WaitAsync(Eventually.MaxWait);
        return (int.Parse(status!, CultureInfo.InvariantCulture), await File.ReadAllTextAsync(output));
    }

    public async ValueTask DisposeAsync()
    {
        _shell.Kill(entireProcessTree: true);
        await _shell.WaitForExitAsync();
        _shell.Dispose();
        _directory.Dispose();
    }

    private void Install(string path, string command)
    {
        string file = _directory[path];
        Directory.CreateDirectory(Path.GetDirectoryName(file)!);
        File.WriteAllText(file, $"#!/bin/sh\nexec {command} \"$@\"\n");
        if (!OperatingSystem.IsWindows())
        {
            File.SetUnixFileMode(file, UnixFileMode.UserRead | UnixFileMode.UserExecute);
        }
    }
}
