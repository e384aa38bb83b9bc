using Tsdb.Testing.Samples;

namespace Tsdb.EndToEnd.Tests.LifeCycles;

/// <summary>Routine work on clusters of real processes, on machines drawn from a seed. Even seeds have two shard groups.</summary>
[Platform("Linux")]
[Category(DrawnMachines.Off)] // its machines outlast their servers
public sealed class LifeCycleTests
{
    private static IEnumerable<int> Seeds => Enumerable.Range(TestSize.Seed, TestSize.Of(quick: 1, full: 30, "TSDB_LIFE_CYCLES"));

    [TestCaseSource(nameof(Seeds))]
    public async Task FormResizeReplaceAndRestore_LoseNoSampleAndNoForeignFile(int seed)
    {
        LongForm.Require();
        int hostCount = seed % 2 == 0 ? 5 : 3;
        using PrivateNetwork network = PrivateNetwork.TryCreate(hostCount, out string reason)
            ?? throw new IgnoreException($"The machines need network namespaces: {reason}");
        await using var cycle = new LifeCycle(network, new Random(seed), hostCount);
        Func<Task>[] steps =
        [
            cycle.FormAsync, cycle.WriteAsync, cycle.ResizeAsync, cycle.WriteAsync, cycle.BackUpAsync, cycle.ReplaceAsync, cycle.WriteAsync,
            cycle.BackUpAsync, cycle.RestoreAsync, cycle.WriteAsync, cycle.CheckAsync,
        ];
        try
        {
            foreach (Func<Task> step in steps)
            {
                await TestContext.Out.WriteLineAsync($"{TimeProvider.System.GetUtcNow():HH:mm:ss} {step.Method.Name}");
                await step();
            }
        }
        catch
        {
            await TestContext.Out.WriteLineAsync(cycle.Log);
            throw;
        }
    }
}
