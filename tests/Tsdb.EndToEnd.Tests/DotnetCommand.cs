using System.Diagnostics;

namespace Tsdb.EndToEnd.Tests;

/// <summary>Runs the dotnet command line.</summary>
internal static class DotnetCommand
{
    /// <summary>Runs a command in a directory; fails the test with the command's output unless it exits with 0.</summary>
    /// <returns>The command's stdout.</returns>
    public static Task<string> RunAsync(string directory, params string[] arguments) => RunAsync(directory, new Dictionary<string, string>(), arguments);

    /// <summary>Like the other overload, with additional environment variables.</summary>
    public static async Task<string> RunAsync(string directory, IReadOnlyDictionary<string, string> environment, params string[] arguments)
    {
        var start = new ProcessStartInfo("dotnet", arguments) { WorkingDirectory = directory, RedirectStandardOutput = true, RedirectStandardError = true };
        start.Environment["MSBUILDDISABLENODEREUSE"] = "1"; // a lingering MSBuild node would keep the test directory in use
        foreach ((string name, string value) in environment)
        {
            start.Environment[name] = value;
        }

        using Process process = Process.Start(start)!;
        Task<string> errors = process.StandardError.ReadToEndAsync();
        string output = await process.StandardOutput.ReadToEndAsync();
        await process.WaitForExitAsync();
        Assert.That(process.ExitCode, Is.Zero, $"dotnet {string.Join(' ', arguments)}: {output}{await errors}");
        return output;
    }
}
