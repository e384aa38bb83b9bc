using System.IO.Hashing;
using Tsdb.Rules.Files;

namespace Tsdb.Rules.Scheduling;

/// <summary>The evaluation times of a group: multiples of its interval plus an offset hashed from its key, which are equal on every server.</summary>
internal readonly struct EvaluationGrid(RuleGroup group)
{
    private readonly long _offsetMs =
        group.IsAligned ? 0 : (long)(XxHash64.HashToUInt64(System.Text.Encoding.UTF8.GetBytes(group.Key)) % (ulong)group.IntervalMs);

    public long IntervalMs { get; } = group.IntervalMs;

    public long AtOrBefore(long timeMs) => timeMs - ((((timeMs - _offsetMs) % IntervalMs) + IntervalMs) % IntervalMs);

    public long After(long timeMs) => AtOrBefore(timeMs) + IntervalMs;
}
