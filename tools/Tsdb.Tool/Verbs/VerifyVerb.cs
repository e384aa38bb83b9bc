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
        var folder = new Argument<string>("directory") { Description = "Data directory; may be in use by a server" };
        var samples = new Option<bool>("--samples") { Description = "Also decode every sample in the blocks (several times slower)" };
        var command = new Command(
            "verify",
            "Verify the checksums and hashes of a data directory.\n"
            + "Reads the MANIFEST, blocks, WAL, checkpoints and all other files. Read-only. Exits with 1 if corruption is found.")
        {
            folder,
            samples,
        };
        command.SetAction((parsed, cancellationToken) =>
            RunAsync(parsed.GetValue(folder)!, parsed.GetValue(samples), ResultConsole.Create(), cancellationToken));
        return command;
    }

    /// <summary>Verifies a data directory.</summary>
    /// <returns>The exit code: 1 if corruption was found.</returns>
    public static Task<int> RunAsync(string folder, bool readsSamples, IAnsiConsole console, CancellationToken cancellationToken) =>
        RunAsync(folder, PhysicalFileSystem.Instance, readsSamples, console, cancellationToken);

    /// <summary>Verifies a data directory on the given file system.</summary>
    /// <returns>The exit code: 1 if corruption was found.</returns>
    public static async Task<int> RunAsync(string folder, IFileSystem disk, bool readsSamples, IAnsiConsole console, CancellationToken cancellationToken)
    {
        var report = new InspectionReport(console);
        var tally = new VerifyTally();
        var verifier = new DataDirectoryVerifier(disk, new DataDirectory(folder), report, tally, readsSamples);
        TimeSpan took = await WorkProgress.RunAsync(
            "Verifying",
            () => tally.ExpectedBytes,
            () => tally.ReadBytes,
            elapsed => Rate(tally, elapsed),
            () => Task.Run(() => verifier.Verify(cancellationToken), cancellationToken));
        console.WriteLine(string.Create(
            CultureInfo.InvariantCulture,
            $"Read {tally.CountOf(FileKind.Block)} blocks, {tally.CountOf(FileKind.Segment)} WAL segments, "
            + $"{tally.CountOf(FileKind.Checkpoint)} checkpoints and {tally.CountOf(FileKind.Other)} other files: "
            + $"{tally.ReadBytes / Megabyte:N1} MB in {took.TotalSeconds:F1} s, {Rate(tally, took)}"));
        return report.Finish();
    }

    private static string Rate(VerifyTally tally, TimeSpan elapsed) =>
        string.Create(CultureInfo.InvariantCulture, $"{tally.ReadBytes / Megabyte / Math.Max(elapsed.TotalSeconds, 1e-3):N0} MB/s");
}
