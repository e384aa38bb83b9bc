using System.ComponentModel;
using System.Diagnostics;
using Tsdb.Testing.Processes;
using Tsdb.Testing.Samples;

namespace Tsdb.EndToEnd.Tests;

/// <summary>
/// The surroundings of one data directory, drawn from a seed: the service's user, the operator's own files, a separate mount, the host name and the CPU count.
/// Disposal checks that the operator's files are unchanged, and removes them and the mount.
/// </summary>
/// <remarks>The user, the mount and the host name need root on Linux. Each start prints what is in effect.</remarks>
internal sealed class TestMachine : IDisposable
{
    private const string Nobody = "65534";
    private const int MaxCpus = 4;

    private static readonly string[] AsNobody = ["setpriv", "--reuid", Nobody, "--regid", Nobody, "--clear-groups", "env", "HOME=/nonexistent"];
    private static readonly DateTime Written = new(2020, 2, 2, 0, 0, 0, DateTimeKind.Utc);
    private static readonly Lazy<bool> IsPrivileged = new(() => OperatingSystem.IsLinux() && TryRun("unshare", "--uts", "--mount", "true"));
    private static readonly Lazy<bool> CanNobodyRun = new(() => IsPrivileged.Value
        && TryRun([.. AsNobody, "sh", "-c", """test -r "$0" && test -x "$(command -v dotnet)" """, ServerProcess.ServerDirectory]));

    private readonly string _data;
    private readonly int _firstCpus;
    private readonly bool _isUnprivileged;
    private readonly string? _mount;
    private readonly string[] _foreign;

    /// <summary>Draws a machine, and prepares its data directory.</summary>
    /// <param name="dataDirectory">The data directory.</param>
    /// <param name="homes">The directories that the service's user gets to own. One contains the data directory.</param>
    /// <param name="random">Draws the machine.</param>
    /// <param name="isUnprivileged">True to run the service as the user nobody, if that is possible.</param>
    /// <param name="moreFiles">Further files of the operator, relative to the data directory.</param>
    public TestMachine(string dataDirectory, string[] homes, Random random, bool isUnprivileged, params string[] moreFiles)
    {
        _data = Directory.CreateDirectory(dataDirectory).FullName;
        _firstCpus = random.Next(MaxCpus);
        HostName = $"node{random.Next(1000)}.rack{random.Next(10)}.example";
        _isUnprivileged = isUnprivileged && CanNobodyRun.Value;
        _foreign = random.Next(4) > 0 ? ["notes.txt", "old config/prometheus.yml", "lost+found/#12", .. moreFiles] : [];
        if (random.GetItems<string?>([null, "wal", "blocks"], 1)[0] is { } name && IsPrivileged.Value)
        {
            // Renames and hard links fail across a bind mount as they do across devices, and the files outlast it.
            _mount = Directory.CreateDirectory(Path.Combine(_data, name)).FullName;
            Run("mount", "--bind", _mount, _mount);
        }

        Array.ForEach(_foreign, Plant);
        if (_isUnprivileged)
        {
            // Also fails if another server there deletes a file meanwhile.
            _ = TryRun(["find", .. homes, "-name", "lost+found", "-prune", "-o", "-user", "0", "-exec", "chown", "-h", $"{Nobody}:{Nobody}", "{}", "+"]);
        }

        foreach (string file in _foreign.Where(file => _isUnprivileged && file.Contains("lost+found", StringComparison.Ordinal)))
        {
            Run("install", "--directory", "--owner=0", "--group=0", "--mode=700", Path.GetDirectoryName(Path.Combine(_data, file))!);
        }
    }

    /// <summary>The dotted host name.</summary>
    public string HostName { get; init; }

    /// <summary>Returns the prefix that execs a server on this machine. Consecutive starts have different CPU counts.</summary>
    public string[] CommandOf(int start)
    {
        int cpus = 1 + ((_firstCpus + start) % MaxCpus);
        TestContext.Out.WriteLine($"TSDB_SEED={TestSize.Seed}, {_data}: {cpus} CPUs, user {(_isUnprivileged ? "nobody" : Environment.UserName)}, " +
            $"{_foreign.Length} foreign files, mount {Path.GetFileName(_mount) ?? "none"}, host {(IsPrivileged.Value ? HostName : "unchanged")}");
        string[] named = IsPrivileged.Value ? ["unshare", "--uts", "sh", "-c", """hostname "$0" && exec "$@" """, HostName] : [];
        return [.. named, .. _isUnprivileged ? AsNobody : [], "env", $"DOTNET_PROCESSOR_COUNT={cpus}"];
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        if (_mount is not null)
        {
            Run("umount", "--lazy", _mount);
        }

        FileInfo[] files = [.. _foreign.Select(name => new FileInfo(Path.Combine(_data, name)))];
        Assert.That(files.Where(file => !file.Exists || file.LastWriteTimeUtc != Written).Select(file => file.FullName), Is.Empty, "foreign files changed");
        Array.ForEach(files, file => file.Delete());
    }

    private static void Run(params string[] command) => Assert.That(TryRun(command), Is.True, string.Join(' ', command));

    private static bool TryRun(params string[] command)
    {
        try
        {
            using Process process = Process.Start(new ProcessStartInfo(command[0], command[1..]) { RedirectStandardError = true })!;
            _ = process.StandardError.ReadToEnd();
            process.WaitForExit();
            return process.ExitCode == 0;
        }
        catch (Win32Exception)
        {
            return false; // the command is not installed
        }
    }

    // Empty, so that it fits on a full disk.
    private void Plant(string name)
    {
        string path = Path.Combine(_data, name);
        Directory.CreateDirectory(Path.GetDirectoryName(path)!);
        File.WriteAllBytes(path, []);
        File.SetLastWriteTimeUtc(path, Written);
    }
}
