namespace Tsdb.Model.Rollups;

/// <summary>Iterates over the rollups of selected series. Not thread-safe. Dispose it to release the data it reads.</summary>
internal interface IRollupCursor : IDisposable
{
    /// <summary>The resolutions of the rollups that may be read.</summary>
    IReadOnlyList<TimeSpan> Resolutions { get; }

    /// <summary>Advances to the next series; returns false at the end.</summary>
    bool MoveNext();

    /// <summary>The current series' <see cref="Labels.CanonicalLabels">canonical labels</see>, valid until the next <see cref="MoveNext"/>.</summary>
    ReadOnlySpan<byte> Labels { get; }

    /// <summary>The current series' non-empty rollups, in time order. Valid until the next <see cref="MoveNext"/>.</summary>
    /// <remarks>
    /// Where raw samples exist, no window edge falls inside a rollup, and several rollups may share a span. Where raw samples have expired, stored rollups are
    /// returned as they are, and a window may start or end inside one.
    /// </remarks>
    ReadOnlySpan<Rollup> Rollups { get; }
}
