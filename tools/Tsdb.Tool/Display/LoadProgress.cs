using Spectre.Console;
using Tsdb.Tool.Sending;

namespace Tsdb.Tool.Display;

/// <summary>Shows the progress and rate of a load on standard error.</summary>
internal static class LoadProgress
{
    private const int RedirectedWidth = 1000;

    /// <summary>The console for everything but results.</summary>
    public static IAnsiConsole Console { get; } = CreateConsole();

    /// <summary>Runs <paramref name="work"/> with a progress bar, then prints a summary.</summary>
    /// <param name="title">What is being done.</param>
    /// <param name="total">The final value of <paramref name="done"/>; 0 if unknown.</param>
    /// <param name="done">How far the work is.</param>
    /// <param name="tally">What was sent so far.</param>
    /// <param name="work">The work.</param>
    public static async Task RunAsync(string title, double total, Func<double> done, SendTally tally, Func<Task> work)
    {
        TimeSpan elapsed = await WorkProgress.RunAsync(title, () => total, done, took => Rate(tally, took), work);
        string retries = tally.Retries > 0 ? $", {tally.Retries} requests retried" : "";
        Console.WriteLine($"{Quantity(tally)} in {elapsed.TotalSeconds:F1} s: {Rate(tally, elapsed)}{retries}");
        ShowErrors(tally);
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

    private static void ShowErrors(SendTally tally)
    {
        if (tally.PartialRequests == 0)
        {
            return;
        }

        Console.MarkupLine($"[yellow]{tally.PartialRequests} requests had rejected lines; first errors:[/]");
        foreach (string error in tally.Errors)
        {
            Console.WriteLine($"  {error}");
        }
    }

    private static string Quantity(SendTally tally) => tally.Samples > 0
        ? $"{tally.Samples:N0} samples, {Megabytes(tally.Bytes)}"
        : $"{tally.Lines:N0} lines, {Megabytes(tally.Bytes)}";

    private static string Rate(SendTally tally, TimeSpan elapsed)
    {
        double seconds = Math.Max(elapsed.TotalSeconds, 1e-3);
        string rate = tally.Samples > 0 ? $"{tally.Samples / seconds / 1e6:F2} M samples/s" : $"{tally.Lines / seconds / 1e3:F1} k lines/s";
        return $"{rate}, {Megabytes((long)(tally.Bytes / seconds))}/s";
    }

    private static string Megabytes(long bytes) => $"{bytes / 1e6:N1} MB";
}
