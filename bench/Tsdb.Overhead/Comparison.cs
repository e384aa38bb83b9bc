namespace Tsdb.Overhead;

/// <summary>Loads the variants in turns of 1 s, so that a change in the machine's speed affects all alike.</summary>
/// <remarks>The order rotates every 9 s and exports are 10 s apart, so a variant's turns include their fair share of its exports.</remarks>
internal static class Comparison
{
    private const int WarmUpRounds = 12; // until the JIT has finished

    public static async Task RunAsync(int rounds)
    {
        await using Subject noReader = await Subject.StartAsync(Variant.NoReader);
        await using Subject discarding = await Subject.StartAsync(Variant.Discarding);
        await using Subject tsdb = await Subject.StartAsync(Variant.Tsdb);
        Subject[] subjects = [noReader, discarding, tsdb];
        for (int round = -WarmUpRounds; round < rounds; round++)
        {
            for (int turn = 0; turn < subjects.Length; turn++)
            {
                await subjects[(WarmUpRounds + round + turn) % subjects.Length].LoadAsync(isMeasured: round >= 0);
            }
        }

        Console.WriteLine("Variant      Requests/s   CPU us/request   RSS MB");
        foreach (Subject subject in subjects)
        {
            Console.WriteLine($"{subject.Variant,-12} {subject.Rate,10:F0} {subject.MicrosecondsPerRequest,16:F1} {subject.ResidentMegabytes,8:F1}");
        }

        foreach (Subject baseline in subjects[..^1])
        {
            double cpu = (tsdb.MicrosecondsPerRequest / baseline.MicrosecondsPerRequest) - 1;
            Console.WriteLine($"Tsdb against {baseline.Variant}: {cpu:+0.0%;-0.0%} CPU, {tsdb.ResidentMegabytes - baseline.ResidentMegabytes:+0.0;-0.0} MB");
        }

        Console.WriteLine($"Requests in the database: {await tsdb.QueryAsync("sum(http_server_request_duration_seconds_count)")}");
    }
}
