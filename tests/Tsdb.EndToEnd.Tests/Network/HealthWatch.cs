using System.Diagnostics;
using Tsdb.Testing.Processes;
using Tsdb.Testing.Samples;

namespace Tsdb.EndToEnd.Tests.Network;

/// <summary>Times <c>/-/healthy</c> over more connections than a server has socket threads.</summary>
internal static class HealthWatch
{
    /// <summary>Does some work, and asserts that all health checks meanwhile were quick.</summary>
    public static async Task DuringAsync(ServerProcess server, Func<Task> work)
    {
        await server.Client.GetStringAsync("/-/healthy"); // compiles the request pipeline
        Task working = Task.Run(work);
        TimeSpan slowest = (await Task.WhenAll(Enumerable.Range(0, 2 * Environment.ProcessorCount).Select(_ => WatchAsync()))).Max();
        await working;
        TestContext.Out.WriteLine($"The slowest health check took {slowest.TotalMilliseconds:F0} ms.");
        Assert.That(slowest, Is.LessThan(TestSize.Of(quick: 8, full: 1).Seconds())); // the short form shares its CPUs; a blocked S3 read lasts 10 s

        async Task<TimeSpan> WatchAsync()
        {
            using var client = new HttpClient { BaseAddress = server.Client.BaseAddress };
            var times = new List<TimeSpan>();
            do
            {
                long started = Stopwatch.GetTimestamp();
                await client.GetStringAsync("/-/healthy");
                times.Add(Stopwatch.GetElapsedTime(started));
            }
            while (!await working.EndsWithinAsync(TimeSpan.FromMilliseconds(100)));

            return times.Max();
        }
    }
}
