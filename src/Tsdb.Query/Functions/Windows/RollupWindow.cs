using Tsdb.Model.Rollups;

namespace Tsdb.Query.Functions.Windows;

/// <summary>The rollups that a function sees at one step: at least one.</summary>
internal readonly ref struct RollupWindow
{
    /// <summary>The index of the first rollup within the series.</summary>
    public required int First { get; init; }

    /// <summary>The rollups, in time order.</summary>
    public required ReadOnlySpan<Rollup> Rollups { get; init; }

    /// <summary>The exclusive start of the window.</summary>
    public required long StartNs { get; init; }

    /// <summary>The inclusive end of the window.</summary>
    public required long EndNs { get; init; }

    /// <summary>
    /// The ratio of the requested window length to this one: 1, unless the raw samples have expired and the edges were aligned to rollup boundaries.
    /// </summary>
    public required double Share { get; init; }
}
