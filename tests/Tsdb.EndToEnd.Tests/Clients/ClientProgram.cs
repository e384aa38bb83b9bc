using System.Diagnostics;
using Tsdb.Testing.Files;
using Tsdb.Testing.Processes;

namespace Tsdb.EndToEnd.Tests.Clients;

/// <summary>Runs short-lived third-party programs. For servers and other long-running programs, see <see cref="PeerProcess"/>.</summary>
internal static class ClientProgram
{
    /// <summary>Skips the current test unless all of these programs are found.</summary>
    public static void Require(params string[] names)
    {
        string[] missing = [.. names.Where(name => !PeerProcess.TryFind(name, out _))];
        if (missing.Length > 0)
        {
            throw new IgnoreException($"{string.Join(" and ", missing)}: not found. See tests/README.md for how to install them.");
        }
    }

    /// <summary>Returns the path of an installed program.</summary>
    public static string PathOf(string name) => PeerProcess.TryFind(name, out string? path) ? path : throw new FileNotFoundException(name);

    /// <summary>Copies a Node program from a subdirectory of this one, and installs its dependencies; skips the test if no registry is available.</summary>
    public static async Task InstallNodeAsync(string name, string directory)
    {
        foreach (string file in Directory.GetFiles(Path.Combine(RepositoryPaths.Root, "tests", "Tsdb.EndToEnd.Tests", "Clients", name)))
        {
            File.Copy(file, Path.Combine(directory, Path.GetFileName(file)));
        }

        (int exitCode, string output) = await RunAsync(
            directory, PathOf("npm"), "ci", "--prefer-offline", "--ignore-scripts", "--no-audit", "--no-fund", "--fetch-retries=0");
        if (exitCode != 0)
        {
            throw new IgnoreException($"npm cannot install the dependencies of {name}: {output}");
        }
    }

    /// <summary>Runs a program with a directory as its working directory and home; returns its exit code, and stdout followed by stderr.</summary>
    public static async Task<(int ExitCode, string Output)> RunAsync(string directory, string path, params IEnumerable<string> arguments)
    {
        var start = new ProcessStartInfo(path, arguments) { WorkingDirectory = directory, RedirectStandardOutput = true, RedirectStandardError = true };
        start.Environment["HOME"] = directory; // some clients write a history file there
        using Process process = Process.Start(start)!;
        Task<string> errors = process.StandardError.ReadToEndAsync();
        string output = await process.StandardOutput.ReadToEndAsync() + await errors;
        await process.WaitForExitAsync().WaitAsync(Eventually.MaxWait);
        return (process.ExitCode, output);
    }
}
