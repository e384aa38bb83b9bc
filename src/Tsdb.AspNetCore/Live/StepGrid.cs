using System.IO.Hashing;

namespace Tsdb.AspNetCore.Live;

/// <summary>The times at which a live query is evaluated, in milliseconds since the Unix epoch: the multiples of a step, plus an offset.</summary>
internal readonly record struct StepGrid(long StepMs, long OffsetMs)
{
    private const long SpreadMs = 1000;

    /// <summary>
    /// Returns the steps of an expression, the same on every node. A hash of the text gives an offset below 1 s, so that queries are not all due together and
    /// overflow the queue.
    /// </summary>
    public static StepGrid Of(string expression, long stepMs) =>
        new(stepMs, (long)(XxHash3.HashToUInt64(System.Text.Encoding.UTF8.GetBytes(expression)) % (ulong)Math.Min(stepMs, SpreadMs)));

    /// <summary>The last step that is not later than a time.</summary>
    public long Floor(long timeMs) => timeMs - ((((timeMs - OffsetMs) % StepMs) + StepMs) % StepMs);
}
