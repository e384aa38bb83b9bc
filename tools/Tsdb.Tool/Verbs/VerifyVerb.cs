using System.CommandLine;
using System.Globalization;
using Spectre.Console;
using Tsdb.Model.Files;
using Tsdb.Storage.Files;
using Tsdb.Tool.Display;
using Tsdb.Tool.Inspecting;
using Tsdb.Tool.Verifying;

namespace Tsdb.Tool.Verbs;

/// <summary><c>tsdb verify</c>: verifies every file of a data directory.</summary>
internal static class VerifyVerb
{
    private const double Megabyte = 1e6;

    public static Command Create()
    {
        var directory = new Argument<string>("directory") { Description = "Data directory; may be in use by a server" };
        var samples = new Option<bool>("--samples") { Description = "Also decode every sample in the local blocks (several times slower)" };
        var tier = new Option<bool>("--tier") { Description = "Also download and verify the blocks in the storage tier" };
        var command = new Command(
            "verify",
            "Verify the checksums and hashes of a data directory.\n"
            + "Reads the MANIFEST, blocks, WAL, checkpoints and all other files. Read-only. Exits with 1 if corruption is found.")
        {
            directory,
            samples,
            tier,
        };
        command.SetAction((parsed, cancellationToken) => RunAsync(
            parsed.GetValue(directory)!, PhysicalFileSystem.Instance, parsed.GetValue(samples), parsed.GetValue(tier), ResultConsole.Create(),
            cancellationToken));
        return command;
    }

    /// <summary>Verifies a data directory.</summary>
    /// <returns>The exit code: 1 if corruption was found.</returns>
    public static Task<int> RunAsync(string directory, bool readsSamples, IAnsiConsole console, CancellationToken cancellationToken) =>
        RunAsync(directory, PhysicalFileSystem.Instance, readsSamples, console, cancellationToken);

    /// <summary>Verifies a data directory on the given file system.</summary>
    /// <returns>The exit code: 1 if corruption was found.</returns>
    public static Task<int> RunAsync(string directory, IFileSystem disk, bool readsSamples, IAnsiConsole console, CancellationToken cancellationToken) =>
        RunAsync(directory, disk, readsSamples, readsTier: false, console, cancellationToken);

    private static async Task<int> RunAsync(
        string directory, IFileSystem disk, bool readsSamples, bool readsTier, IAnsiConsole console, CancellationToken cancellationToken)
    {
        var report = new InspectionReport(console);
        var stats = new VerifyStats();
        var verifier = new DataDirectoryVerifier(disk, new DataDirectory(directory), report, stats, readsSamples) { ReadsTier = readsTier };
        TimeSpan took = await WorkProgress.RunAsync(
            "Verifying",
            () => stats.ExpectedBytes,
            () => stats.ReadBytes,
            elapsed => Rate(stats, elapsed),
            () => Task.Run(() => verifier.Verify(cancellationToken), cancellationToken));
        console.WriteLine(string.Create(
            CultureInfo.InvariantCulture,
            $"Read {stats.CountOf(FileKind.Block)} blocks, {stats.CountOf(FileKind.Segment)} WAL segments, "
            + $"{stats.CountOf(FileKind.Checkpoint)} checkpoints and {stats.CountOf(FileKind.Other)} other files: "
            + $"{stats.ReadBytes / Megabyte:N1} MB in {took.TotalSeconds:F1} s, {Rate(stats, took)}"));
        return report.Finish();
    }

    private static string Rate(VerifyStats stats, TimeSpan elapsed) =>
        string.Create(CultureInfo.InvariantCulture, $"{stats.ReadBytes / Megabyte / Math.Max(elapsed.TotalSeconds, 1e-3):N0} MB/s");
}
