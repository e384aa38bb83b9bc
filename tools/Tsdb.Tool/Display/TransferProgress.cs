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
    /// <param name="moved">The word for bytes that had to be moved, such as "sent".</param>
    /// <param name="tally">How far it is.</param>
    /// <param name="work">The work.</param>
    public static async Task RunAsync(string title, string moved, TransferTally tally, Func<Task> work)
    {
        TimeSpan took = await WorkProgress.RunAsync(title, () => tally.TotalBytes, () => tally.DoneBytes, elapsed => Rate(tally, elapsed), work);
        LoadProgress.Console.WriteLine(string.Create(
            CultureInfo.InvariantCulture,
            $"{tally.DoneBytes / Megabyte:N1} MB in {took.TotalSeconds:F1} s, {Rate(tally, took)}; "
            + $"{tally.MovedBytes / Megabyte:N1} MB {moved}, the rest was already present"));
    }

    private static string Rate(TransferTally tally, TimeSpan elapsed) =>
        string.Create(CultureInfo.InvariantCulture, $"{tally.DoneBytes / Megabyte / Math.Max(elapsed.TotalSeconds, 1e-3):N1} MB/s");
}
