using Spectre.Console;
using Tsdb.Import;
using Tsdb.Tool.Sending;

namespace Tsdb.Tool.Display;

/// <summary>Shows the progress and rate of a load on standard error.</summary>
internal static class LoadProgress
{
    private const int RedirectedWidth = 1_000_000;
    private const int MinTimedBytes = 1_000_000; // the speed of less is that of starting the program

    /// <summary>The console for everything but results.</summary>
    public static IAnsiConsole Console { get; } = CreateConsole();

    /// <summary>Runs <paramref name="work"/> with a progress bar, then prints a summary.</summary>
    /// <param name="title">What is being done.</param>
    /// <param name="total">The final value of <paramref name="done"/>; 0 if unknown.</param>
    /// <param name="done">How far the work is.</param>
    /// <param name="stats">What was sent so far.</param>
    /// <param name="work">The work.</param>
    public static async Task RunAsync(string title, double total, Func<double> done, SendStats stats, Func<Task> work)
    {
        TimeSpan elapsed;
        try
        {
            elapsed = await WorkProgress.RunAsync(title, () => total, done, took => Rate(stats, took), work);
        }
        catch when (stats.Bytes > 0)
        {
            Console.WriteLine($"Sent {Quantity(stats)} before the interruption.");
            ShowErrors(stats);
            throw;
        }

        string speed = stats.Bytes < MinTimedBytes ? "" : $", {Megabytes(stats.Bytes)} in {elapsed.TotalSeconds:F1} s: {Rate(stats, elapsed)}";
        string retries = stats.Retries > 0 ? $", with {Counted.Of(stats.Retries, "retry", "retries")}" : "";
        Console.WriteLine($"Sent {Quantity(stats)}{speed}{retries}.");
        ShowErrors(stats);
    }

    private static IAnsiConsole CreateConsole()
    {
        IAnsiConsole console = AnsiConsole.Create(new AnsiConsoleSettings { Out = new AnsiConsoleOutput(System.Console.Error) });
        console.Pipeline.Attach(new VisibleTextHook());
        if (System.Console.IsErrorRedirected)
        {
            console.Profile.Width = RedirectedWidth; // a log file wraps nothing
        }

        return console;
    }

    private static void ShowErrors(SendStats stats)
    {
        if (stats.PartialRequests == 0)
        {
            return;
        }

        Console.MarkupLine($"[yellow]Rejected lines, up to the first {SendStats.MaxErrors}:[/]");
        foreach (string error in stats.Errors)
        {
            Console.WriteLine($"  {error}");
        }
    }

    private static string Quantity(SendStats stats) =>
        stats.Samples > 0 ? Counted.Of(stats.Samples, "sample", "samples") : Counted.Of(stats.Lines, "line", "lines");

    private static string Rate(SendStats stats, TimeSpan elapsed)
    {
        double seconds = Math.Max(elapsed.TotalSeconds, 1e-3);
        string rate = stats.Samples > 0 ? $"{stats.Samples / seconds / 1e6:F2} M samples/s" : $"{stats.Lines / seconds / 1e3:F1} k lines/s";
        return $"{rate}, {Megabytes((long)(stats.Bytes / seconds))}/s";
    }

    private static string Megabytes(long bytes) => $"{bytes / 1e6:N1} MB";
}
