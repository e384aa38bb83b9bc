namespace Tsdb.LoadGenerator.Preparing;

/// <summary>Delays a random subset of lines so that they arrive out of order. Deterministic for a given seed.</summary>
/// <param name="fraction">The fraction of lines to delay, 0 to 1.</param>
/// <param name="maxDelayNs">The maximum delay, in terms of the lines' timestamps.</param>
/// <param name="seed">Seeds the choice of lines and delays.</param>
internal sealed class LateLines(double fraction, long maxDelayNs, int seed)
{
    private readonly Random _random = new(seed);
    private readonly PriorityQueue<byte[], long> _held = new(); // ordered by due time

    /// <summary>Returns each of <paramref name="lines"/> once, in arrival order.</summary>
    public IEnumerable<byte[]> Reorder(IEnumerable<byte[]> lines)
    {
        foreach (byte[] line in lines)
        {
            long nowNs = GeneratedLine.Parse(line).TimestampNs;
            while (_held.TryPeek(out _, out long dueNs) && dueNs <= nowNs)
            {
                yield return _held.Dequeue();
            }

            if (_random.NextDouble() < fraction)
            {
                _held.Enqueue(line, nowNs + _random.NextInt64(1, Math.Max(2, maxDelayNs)));
            }
            else
            {
                yield return line;
            }
        }

        while (_held.TryDequeue(out byte[]? line, out _))
        {
            yield return line;
        }
    }
}
