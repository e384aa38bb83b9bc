using System.Diagnostics;
using System.Text.RegularExpressions;
using Tsdb.Storage.Files;
using Tsdb.Testing.Files;
using Tsdb.Testing.Processes;
using Tsdb.Tool.Tests.Backups;
using Tsdb.Tool.Tests.Inspecting;
using Tsdb.Tool.Verbs;

namespace Tsdb.Tool.Tests.Documentation;

/// <summary>Runs the manual's procedures for getting data back, in a shell. Only the addresses and the backup's name differ.</summary>
[Platform(Exclude = "Win", Reason = "The commands need a POSIX shell.")]
public sealed partial class RecoveryManualTests
{
    [Test]
    public async Task Quarantine_VolumeReturnsAfterARepair_GetsEverySampleBack()
    {
        using var home = new TemporaryDirectory();
        using var database = new SmallDatabase();
        await database.RunAsync(flushes: true);
        TemporaryDirectory.Copy(database.DataPath, home["data"]);
        string[] expected = await ReadAsync();
        Directory.Move(home["data/blocks"], home["volume"]);
        RepairVerb.Run(home["data"], new TextConsole().Console, CancellationToken.None);
        Directory.Move(home["volume"], home["data/blocks"]);
        Assert.That(await ReadAsync(), Is.Empty);
        string[] lines = ConsoleLines("corruption.md", "## Quarantine");

        string output = await TypeAsync(home, string.Join('\n', lines.Where(IsCommand).Select(line => line[2..])));

        Assert.That(BlockId().Replace(output, "ID").TrimEnd(), Is.EqualTo(BlockId().Replace(string.Join('\n', lines.Where(line => !IsCommand(line))), "ID")));
        Assert.That(await ReadAsync(), Is.EqualTo(expected));

        Task<string[]> ReadAsync() => BackupHarness.ReadAsync(PhysicalFileSystem.Instance, home["data"]);
    }

    [Test]
    public async Task DeletedData_ServerKeepsRunning_GetsItBack()
    {
        using var home = new TemporaryDirectory();
        await using ServerProcess server = await ServerProcess.StartAsync(home["data"]);
        await server.WriteAsync("cpu,host=a usage=1.5 1000000000\n");
        string name = (await TypeAsync(home, $"tsdb backup data backups --server {server.Client.BaseAddress}")).Trim();
        (await server.Client.PostAsync("/api/v1/admin/tsdb/delete_series?match[]=cpu_usage", null)).EnsureSuccessStatusCode();
        await server.WriteAsync("cpu,host=a usage=10 2000000000\n");
        Assert.That(await server.QueryNumberAsync("sum_over_time(cpu_usage[1m])", 2), Is.EqualTo(10));
        string[] commands = [.. ConsoleLines("backup.md", "### Restoring deleted data into a running server").Select(line => line[2..])];
        Assert.That(commands[1], Is.EqualTo("server/Tsdb.Server --data-dir old --listen http://127.0.0.1:9301 --otlp-listen none"));

        await TypeAsync(home, commands[0].Replace("/mnt/", "", StringComparison.Ordinal).Replace("NAME", name, StringComparison.Ordinal));
        await using ServerProcess second = await ServerProcess.StartAsync(home["old"]);
        await TypeAsync(home, string.Join('\n', commands[2..])
            .Replace("http://127.0.0.1:9301", $"{second.Client.BaseAddress}", StringComparison.Ordinal)
            .Replace("http://127.0.0.1:9201", $"{server.Client.BaseAddress}", StringComparison.Ordinal));

        Assert.That(await server.QueryNumberAsync("sum_over_time(cpu_usage[1m])", 2), Is.EqualTo(11.5));
    }

    private static bool IsCommand(string line) => line.StartsWith("$ ", StringComparison.Ordinal);

    private static string[] ConsoleLines(string page, string heading) =>
    [
        .. File.ReadLines(Path.Combine(RepositoryPaths.Root, "docs", "operating", page))
            .SkipWhile(line => line != heading).SkipWhile(line => line != "```console").Skip(1).TakeWhile(line => line != "```"),
    ];

    private static async Task<string> TypeAsync(TemporaryDirectory home, string commands)
    {
        string tool = Path.Combine(AppContext.BaseDirectory, "tsdb.dll");
        var start = new ProcessStartInfo("sh", ["-ec", $$"""tsdb() { dotnet "$0" "$@"; }; {{commands}}""", tool])
        {
            WorkingDirectory = home.Path,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        };
        using Process process = Process.Start(start)!;
        string[] output = await Task.WhenAll(process.StandardOutput.ReadToEndAsync(), process.StandardError.ReadToEndAsync());
        await process.WaitForExitAsync();
        Assert.That(process.ExitCode, Is.Zero, string.Concat(output));
        return output[0];
    }

    [GeneratedRegex("[0-9A-Z]{26}")]
    private static partial Regex BlockId();
}
