using System.Diagnostics;
using Tsdb.Testing.Processes;

namespace Tsdb.EndToEnd.Tests.Clients;

/// <summary>Programs of other projects that do one thing and end. Servers, and what runs until it is stopped, are a <see cref="PeerProcess"/>.</summary>
internal static class ClientProgram
{
    /// <summary>Skips the current test unless all of these programs are found.</summary>
    public static void Require(params string[] names)
    {
        string[] missing = [.. names.Where(name => !PeerProcess.TryFind(name, out _))];
        if (missing.Length > 0)
        {
            throw new IgnoreException($"{string.Join(" and ", missing)}: not found. tests/README.md says how to get them.");
        }
    }

    /// <summary>The path of a program that is found.</summary>
    public static string PathOf(string name) => PeerProcess.TryFind(name, out string? path) ? path : throw new FileNotFoundException(name);

    /// <summary>Runs a program to its end in a folder that is its home, too; returns its exit code and what it printed on either stream.</summary>
    public static async Task<(int ExitCode, string Output)> RunAsync(string folder, string path, params IEnumerable<string> arguments)
    {
        var start = new ProcessStartInfo(path, arguments) { WorkingDirectory = folder, RedirectStandardOutput = true, RedirectStandardError = true };
        start.Environment["HOME"] = folder; // some keep a history there
        using Process process = Process.Start(start)!;
        Task<string> errors = process.StandardError.ReadToEndAsync();
        string output = await process.StandardOutput.ReadToEndAsync() + await errors;
        await process.WaitForExitAsync().WaitAsync(Eventually.Patience);
        return (process.ExitCode, output);
    }
}
