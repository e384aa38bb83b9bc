using System.Diagnostics;
using System.Runtime.Versioning;
using Tsdb.Testing.Files;

namespace Tsdb.EndToEnd.Tests;

/// <summary>
/// Runs the Debian maintainer scripts for each dpkg action, with system programs replaced by stubs that record their arguments. <c>tests/install/debian.sh</c>
/// runs them under a real systemd.
/// </summary>
[Platform("Linux")]
[SupportedOSPlatform("linux")]
public sealed class MaintainerScriptTests
{
    private const string Start = "systemctl --no-block start tsdb.service";
    private const string Stop = "deb-systemd-invoke stop tsdb.service";

    [TestCase("postinst configure", 0, 0, Start)]
    [TestCase("postinst abort-upgrade", 0, 0, Start)]
    [TestCase("postinst abort-remove", 0, 0, Start)]
    [TestCase("postinst abort-deconfigure", 0, 0, Start)]
    [TestCase("postinst configure", 104, 0, Start)]
    [TestCase("postinst configure", 101, 0, "")]
    [TestCase("postinst configure", 0, 1, "")] // the service is disabled, or systemd does not respond
    [TestCase("postinst triggered", 0, 0, "")]
    [TestCase("prerm upgrade", 0, 0, Stop)]
    [TestCase("prerm failed-upgrade", 0, 0, Stop)]
    [TestCase("prerm remove", 0, 0, Stop)]
    [TestCase("postrm abort-upgrade", 0, 1, "")]
    [TestCase("postrm purge", 0, 1, "")]
    public async Task Script_Action_SucceedsAndStartsOrStopsTheService(string call, int policyExitCode, int systemctlExitCode, string expected)
    {
        using var directory = new TemporaryDirectory();
        string bin = Directory.CreateDirectory(directory["bin"]).FullName;
        await File.WriteAllTextAsync(directory["calls"], "");
        foreach (string program in (string[])["getent", "dpkg-statoverride", "deb-systemd-helper", "deb-systemd-invoke", "systemctl", "policy"])
        {
            int exitCode = program switch { "policy" => policyExitCode, "systemctl" => systemctlExitCode, _ => 0 };
            await File.WriteAllTextAsync(Path.Combine(bin, program), $"#!/bin/sh\necho {program} \"$@\" >> '{directory["calls"]}'\nexit {exitCode}\n");
            File.SetUnixFileMode(Path.Combine(bin, program), UnixFileMode.UserRead | UnixFileMode.UserExecute);
        }

        string[] words = call.Split(' ');
        string script = (await File.ReadAllTextAsync(Path.Combine(RepositoryPaths.Root, "tools/packaging/debian", words[0])))
            .Replace("/run/systemd/system", bin, StringComparison.Ordinal)
            .Replace("/usr/sbin/policy-rc.d", Path.Combine(bin, "policy"), StringComparison.Ordinal);
        using Process shell = Process.Start(new ProcessStartInfo("/bin/sh", ["-c", script, .. words]) { Environment = { ["PATH"] = bin } })!;
        await shell.WaitForExitAsync();

        IEnumerable<string> changes = (await File.ReadAllLinesAsync(directory["calls"])).Where(line => line.Split(' ') is [.., "start" or "stop", _]);
        Assert.That((shell.ExitCode, string.Join('\n', changes)), Is.EqualTo((0, expected)));
    }
}
