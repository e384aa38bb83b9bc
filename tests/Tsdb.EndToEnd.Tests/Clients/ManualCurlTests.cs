using System.Text.RegularExpressions;
using Tsdb.Testing.Files;

namespace Tsdb.EndToEnd.Tests.Clients;

/// <summary>Runs the curl commands on exports and imports in the manual in order, because later commands read the files that earlier ones write.</summary>
public sealed partial class ManualCurlTests
{
    private readonly TemporaryDirectory _directory = new();

    [OneTimeTearDown]
    public void DeleteDirectory() => _directory.Dispose();

    [Test]
    public async Task Run_EveryDocumentedCommand_Succeeds()
    {
        ClientProgram.Require("bash", "curl");
        long now = TimeProvider.System.GetUtcNow().ToUnixTimeSeconds();
        Assert.That(await SharedServer.Server.WriteAsync($"load,job=node one=0.5 {now}000000000\nup,job=node value=1 {now}000000000\n"), Is.EqualTo(204));
        await File.WriteAllTextAsync(_directory["sensors.csv"], $"time,host,temperature\n{now},attic,31.5\n");
        string[] pages = ["export.md", "import.md", "pushgateway.md"];
        string page = string.Concat(pages.Select(name => File.ReadAllText(Path.Combine(RepositoryPaths.Root, "docs", "using", name))));
        string[] commands = [.. Commands().Matches(page).Select(match => match.Groups["command"].Value.Replace("\\|", "|", StringComparison.Ordinal))];
        Assert.That(commands, Has.Length.EqualTo(7));
        foreach (string command in commands)
        {
            string localCommand = command
                .Replace("http://localhost:9100", SharedServer.Address, StringComparison.Ordinal) // scrape the server itself instead of node_exporter
                .Replace("http://127.0.0.1:9201", SharedServer.Address, StringComparison.Ordinal);
            string[] arguments = ["-c", $"set -o pipefail; ({localCommand}) 2> /dev/null"];
            (int exitCode, string output) = await ClientProgram.RunAsync(_directory.Path, ClientProgram.PathOf("bash"), arguments);
            Assert.That(exitCode, Is.Zero, command);
            Assert.That(output, Is.Empty.Or.StartWith("{\"status\":\"success\""), command);
        }

        Assert.That(await File.ReadAllTextAsync(_directory["node.jsonl"]), Does.Contain("load_one"));
        Assert.That(await File.ReadAllTextAsync(_directory["up.csv"]), Does.Contain("up,"));
        Assert.That(await SharedServer.Server.QueryNumberAsync("temperature{host=\"attic\"}", now + 1), Is.EqualTo(31.5));
        Assert.That(await SharedServer.Server.QueryNumberAsync("backup_duration_seconds{job=\"backup\",instance=\"db1\"}", now + 60), Is.EqualTo(42));
    }

    // Matches inline code in the table, and commands after a prompt.
    [GeneratedRegex(@"`(?<command>curl [^`]+)`|^\$ (?<command>.*curl .*)$", RegexOptions.Multiline)]
    private static partial Regex Commands();
}
