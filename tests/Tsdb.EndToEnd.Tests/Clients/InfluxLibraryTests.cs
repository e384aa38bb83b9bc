using System.Globalization;
using Tsdb.Testing.Files;

namespace Tsdb.EndToEnd.Tests.Clients;

/// <summary>Tests the InfluxDB 1 libraries for Node and Python with default settings. The assertions are in the programs.</summary>
public sealed class InfluxLibraryTests
{
    [Test]
    public async Task NodeProgram_WritesQueriesAndDrops()
    {
        ClientProgram.Require("node", "npm");
        using var directory = new TemporaryDirectory();
        await ClientProgram.InstallNodeAsync("InfluxNode", directory.Path);

        Assert.That(await ClientProgram.RunAsync(directory.Path, ClientProgram.PathOf("node"), "program.mjs", SharedServer.Address), Is.EqualTo((0, "")));
    }

    [Test]
    public async Task PythonProgram_WritesQueriesAndDrops()
    {
        const string python = "/usr/bin/python3"; // the interpreter that sees Debian's packages
        using var directory = new TemporaryDirectory();
        if (!File.Exists(python) || (await ClientProgram.RunAsync(directory.Path, python, "-c", "import influxdb")).ExitCode != 0)
        {
            throw new IgnoreException("python3-influxdb: not found. tests/get-tools.sh installs it.");
        }

        string program = Path.Combine(RepositoryPaths.Root, "tests", "Tsdb.EndToEnd.Tests", "Clients", "influx_program.py");
        Uri url = SharedServer.Server.Client.BaseAddress!;

        Assert.That(
            await ClientProgram.RunAsync(directory.Path, python, "-Wignore", program, url.Host, url.Port.ToString(CultureInfo.InvariantCulture)),
            Is.EqualTo((0, "")));
    }
}
