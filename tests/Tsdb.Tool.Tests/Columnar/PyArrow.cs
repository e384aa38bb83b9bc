using System.Diagnostics;
using Tsdb.Testing.Files;
using Tsdb.Testing.Processes;

namespace Tsdb.Tool.Tests.Columnar;

/// <summary>Runs Python with pyarrow, or skips the test.</summary>
internal static class PyArrow
{
    /// <summary>Runs statements in a directory, with the modules <c>pa</c> and <c>pq</c>, and returns what they print.</summary>
    public static Task<string> RunAsync(string directory, string statements) =>
        StartAsync(directory, "-c", $"import pyarrow as pa, pyarrow.parquet as pq\n{statements}");

    /// <summary>Writes the files that <c>random_tables.py</c> describes.</summary>
    public static Task WriteRandomTablesAsync(string directory, int firstSeed, int count) => StartAsync(
        directory, Path.Combine(RepositoryPaths.Root, "tests", "Tsdb.Tool.Tests", "Columnar", "random_tables.py"), ".", $"{firstSeed}", $"{count}");

    private static async Task<string> StartAsync(string directory, params string[] arguments)
    {
        const string Missing = "pyarrow with Parquet was not found: run tests/get-clients.sh.";
        string program = PeerProcess.TryFind("pyarrow-python", out string? path) ? path : throw new IgnoreException(Missing);
        var start = new ProcessStartInfo(program, arguments) { WorkingDirectory = directory, RedirectStandardOutput = true, RedirectStandardError = true };
        using Process process = Process.Start(start)!;
        string[] output = await Task.WhenAll(process.StandardOutput.ReadToEndAsync(), process.StandardError.ReadToEndAsync());
        await process.WaitForExitAsync();
        if (output[1].Contains("not built with support for the Parquet", StringComparison.Ordinal))
        {
            throw new IgnoreException(Missing);
        }

        Assert.That(process.ExitCode, Is.Zero, output[1]);
        return output[0].Trim();
    }
}
