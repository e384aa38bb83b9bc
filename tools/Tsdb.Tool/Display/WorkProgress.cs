using System.Diagnostics;
using Spectre.Console;
using Spectre.Console.Rendering;

namespace Tsdb.Tool.Display;

/// <summary>Shows a progress bar and rate on standard error, leaving standard output for results.</summary>
internal static class WorkProgress
{
    private static readonly TimeSpan RefreshPeriod = TimeSpan.FromMilliseconds(200);

    /// <summary>Runs <paramref name="work"/> under a progress bar.</summary>
    /// <param name="title">What is being done.</param>
    /// <param name="total">The final value of <paramref name="done"/>; may become known later.</param>
    /// <param name="done">How far the work is.</param>
    /// <param name="rate">Formats the rate for an elapsed time.</param>
    /// <param name="work">The work.</param>
    /// <returns>How long it took.</returns>
    public static async Task<TimeSpan> RunAsync(string title, Func<double> total, Func<double> done, Func<TimeSpan, string> rate, Func<Task> work)
    {
        long start = Stopwatch.GetTimestamp();
        Progress progress = LoadProgress.Console.Progress().Columns(
            new TaskDescriptionColumn(), new ProgressBarColumn(), new PercentageColumn(), new RateColumn(rate, start), new RemainingTimeColumn());
        await progress.StartAsync(async context =>
        {
            ProgressTask task = context.AddTask(title);
            Task working = work();
            using var timer = new PeriodicTimer(RefreshPeriod);
            while (!working.IsCompleted)
            {
                await Task.WhenAny(working, timer.WaitForNextTickAsync().AsTask());
                task.IsIndeterminate = total() <= 0;
                task.MaxValue = Math.Max(1, total());
                task.Value = done();
            }

            await working;
            task.Value = task.MaxValue;
        });
        return Stopwatch.GetElapsedTime(start);
    }

    private sealed class RateColumn(Func<TimeSpan, string> rate, long start) : ProgressColumn
    {
        public override IRenderable Render(RenderOptions options, ProgressTask task, TimeSpan deltaTime) => new Text(rate(Stopwatch.GetElapsedTime(start)));
    }
}
