using System.Globalization;
using Spectre.Console;
using Tsdb.Tool.Backups;

namespace Tsdb.Tool.Display;

/// <summary>Shows the progress of a backup or restore.</summary>
internal static class TransferProgress
{
    private const double Megabyte = 1e6;

    /// <summary>Runs <paramref name="work"/> with a progress bar, then prints a summary.</summary>
    /// <param name="title">What is being done.</param>
    /// <param name="transferVerb">The verb for transferred bytes, such as "sent".</param>
    /// <param name="stats">The progress so far.</param>
    /// <param name="work">The work.</param>
    public static async Task RunAsync(string title, string transferVerb, TransferStats stats, Func<Task> work)
    {
        TimeSpan took = await WorkProgress.RunAsync(title, () => stats.TotalBytes, () => stats.DoneBytes, elapsed => Rate(stats, elapsed), work);
        LoadProgress.Console.WriteLine(string.Create(
            CultureInfo.InvariantCulture,
            $"{stats.DoneBytes / Megabyte:N1} MB in {took.TotalSeconds:F1} s, {Rate(stats, took)}; "
            + $"{stats.TransferredBytes / Megabyte:N1} MB {transferVerb}"));
    }

    private static string Rate(TransferStats stats, TimeSpan elapsed) =>
        string.Create(CultureInfo.InvariantCulture, $"{stats.DoneBytes / Megabyte / Math.Max(elapsed.TotalSeconds, 1e-3):N1} MB/s");
}
