using Tsdb.Model.Matching;
using Tsdb.Model.Placement;
using Tsdb.Model.Rollups;

namespace Tsdb.Storage;

/// <summary>Which series are rolled up: of each span of time their count, sum, extremes, first and last sample and counter resets are kept.</summary>
/// <param name="Matchers">The series: those that all of these match. At least one.</param>
/// <param name="Resolution">The length of a span: 10 s to a day, of which it must be a whole part.</param>
/// <param name="Retention">How long the rollups are kept, however long the samples are; null for ever, otherwise 1 h to 200 years.</param>
public sealed record RollupRule(IReadOnlyList<LabelMatcher> Matchers, TimeSpan Resolution, TimeSpan? Retention)
{
    /// <summary>The shortest span.</summary>
    public static readonly TimeSpan ShortestResolution = TimeSpan.FromSeconds(10);

    /// <summary>Whose series it is for; null, the default, for those of every tenant.</summary>
    public TenantId? Tenant { get; init; }

    /// <summary>What the rule asks for, but for how long: blocks say by it what has been rolled up.</summary>
    internal string Name => $"{TextOf(Resolution)} {{{string.Join(',', Matchers)}}}" + (Tenant is { } tenant ? $" of {tenant.Value:x8}" : "");

    /// <summary>A resolution as a person writes it: 5m.</summary>
    internal static string TextOf(TimeSpan resolution) =>
        resolution.Ticks % TimeSpan.TicksPerHour == 0 ? $"{resolution.TotalHours}h"
        : resolution.Ticks % TimeSpan.TicksPerMinute == 0 ? $"{resolution.TotalMinutes}m"
        : $"{resolution.TotalSeconds}s";

    /// <summary>The length of a span in nanoseconds.</summary>
    internal long ResolutionNs => Resolution.Ticks * 100;

    /// <summary>Says whether the resolution is one there may be.</summary>
    public bool HasValidResolution =>
        Resolution >= ShortestResolution && Resolution.Ticks % TimeSpan.TicksPerSecond == 0 && Rollup.MaxLengthNs % ResolutionNs == 0;
}
