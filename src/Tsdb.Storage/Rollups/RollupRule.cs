using Tsdb.Model.Matching;
using Tsdb.Model.Placement;
using Tsdb.Model.Rollups;

namespace Tsdb.Storage;

/// <summary>Selects series to roll up. Each interval stores the count, sum, minimum, maximum, first and last sample, and counter resets.</summary>
/// <param name="Matchers">Selects the series that match all matchers. At least one is required.</param>
/// <param name="Resolution">The rollup interval: 10 s to 1 day, dividing a day evenly.</param>
/// <param name="Retention">The retention period of the rollups, independent of that of the samples: 1 h to 200 years, or null for unlimited.</param>
public sealed record RollupRule(IReadOnlyList<LabelMatcher> Matchers, TimeSpan Resolution, TimeSpan? Retention)
{
    /// <summary>The minimum resolution.</summary>
    internal static readonly TimeSpan ShortestResolution = TimeSpan.FromSeconds(10);

    /// <summary>The tenant that the rule applies to; null, the default, for all tenants.</summary>
    public TenantId? Tenant { get; init; }

    /// <summary>Identifies the rule in blocks, by everything except its retention.</summary>
    internal string Name => $"{TextOf(Resolution)} {{{string.Join(',', Matchers)}}}" + (Tenant is { } tenant ? $" of {tenant.Value:x8}" : "");

    /// <summary>Formats a resolution, for example as 5m.</summary>
    internal static string TextOf(TimeSpan resolution) =>
        resolution.Ticks % TimeSpan.TicksPerHour == 0 ? $"{resolution.TotalHours}h"
        : resolution.Ticks % TimeSpan.TicksPerMinute == 0 ? $"{resolution.TotalMinutes}m"
        : $"{resolution.TotalSeconds}s";

    /// <summary>The rollup interval in nanoseconds.</summary>
    internal long ResolutionNs => Resolution.Ticks * 100;

    /// <summary>True if the resolution is a whole number of seconds, at least 10 s, and divides a day evenly.</summary>
    internal bool HasValidResolution =>
        Resolution >= ShortestResolution && Resolution.Ticks % TimeSpan.TicksPerSecond == 0 && Rollup.MaxLengthNs % ResolutionNs == 0;
}
