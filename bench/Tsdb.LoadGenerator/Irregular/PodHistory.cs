namespace Tsdb.LoadGenerator.Irregular;

/// <summary>500 pods with 10 metrics every 2 minutes, in time order. Half of the deployments roll out every 6 hours, and the others weekly.</summary>
/// <param name="seed">Seeds the values and names.</param>
internal sealed class PodHistory(int seed)
{
    private const int Deployments = 100;
    private const int Replicas = 5;
    private const int Nodes = 40;
    private const int IntervalSeconds = 120;
    private const int DaySeconds = 86_400;

    private readonly Random _random = new(seed);

    /// <summary>Writes a history of 30 days times the scale, up to <see cref="IrregularWorkloads.EndSeconds"/>.</summary>
    public void Write(LineBatches lines, double scale)
    {
        long start = IrregularWorkloads.EndSeconds - ((long)(30 * DaySeconds * scale / IntervalSeconds) * IntervalSeconds);
        long[] rollouts = [.. Enumerable.Range(0, Deployments).Select(deployment => start + _random.Next(LifetimeOf(deployment)))];
        Pod[][] pods = [.. Enumerable.Range(0, Deployments).Select(RollOut)];
        for (long seconds = start; seconds < IrregularWorkloads.EndSeconds; seconds += IntervalSeconds)
        {
            for (int deployment = 0; deployment < Deployments; deployment++)
            {
                if (seconds >= rollouts[deployment])
                {
                    pods[deployment] = RollOut(deployment);
                    rollouts[deployment] += LifetimeOf(deployment);
                }

                foreach (Pod pod in pods[deployment])
                {
                    lines.Add(pod.Scrape(seconds, traffic: 25 * (deployment + 1)));
                }
            }
        }
    }

    private static int LifetimeOf(int deployment) => deployment % 2 == 0 ? 7 * DaySeconds : DaySeconds / 4;

    private Pod[] RollOut(int deployment) =>
    [
        .. from replica in Enumerable.Range(0, Replicas)
           let name = $"web{deployment}-{_random.NextInt64():x16}"
           select new Pod($"pod,deployment=web{deployment},namespace=ns{deployment / 5},node=n{_random.Next(Nodes)},pod={name}", _random),
    ];

    private sealed class Pod(string key, Random random)
    {
        private readonly int _offsetMs = random.Next(IntervalSeconds * 1000);
        private long _pages = random.Next(25_000, 75_000);
        private long _requests;
        private long _cpuTicks;
        private long _sentBytes;
        private long _errors;

        public FormattableString Scrape(long seconds, int traffic)
        {
            int requests = random.Next(traffic);
            _requests += requests;
            _cpuTicks += 15 + (requests / 3);
            _sentBytes += requests * random.Next(3_000, 5_000);
            _errors += random.Next(20) / 19;
            _pages += random.Next(-25, 26);
            FormattableString counters = $"cpu_total={_cpuTicks / 100.0},requests_total={_requests},errors_total={_errors},sent_total={_sentBytes}";
            FormattableString gauges = $"memory={_pages * 4096},memory_limit={1 << 29},connections={requests / 10},threads={16 + (requests / 1000)}";
            return $"{key} {counters},{gauges},restarts_total={_errors / 200},up=1 {(seconds * 1000) + _offsetMs}000000";
        }
    }
}
