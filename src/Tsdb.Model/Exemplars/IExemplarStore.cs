using Tsdb.Model.Matching;
using Tsdb.Model.Time;

namespace Tsdb.Model.Exemplars;

/// <summary>Stores a bounded number of the latest exemplars across all series. Safe for concurrent use.</summary>
internal interface IExemplarStore
{
    /// <summary>Adds an exemplar, ignoring duplicates. It is visible immediately and durable after <see cref="SaveAsync"/>.</summary>
    /// <param name="series">The labels of its series, canonical; copied.</param>
    /// <param name="labels">Its own labels, canonical; copied.</param>
    /// <param name="timestampNs">Nanoseconds since the Unix epoch.</param>
    /// <param name="value">The observed value.</param>
    /// <returns>False if the exemplar was dropped because its labels are too long or exemplar storage is disabled.</returns>
    bool Add(ReadOnlySpan<byte> series, ReadOnlySpan<byte> labels, long timestampNs, double value);

    /// <summary>Completes when everything added before is on disk.</summary>
    /// <exception cref="Errors.UnavailableException">The disk write failed.</exception>
    ValueTask SaveAsync(CancellationToken cancellationToken);

    /// <summary>The exemplars of the series that any selector matches, sorted by series.</summary>
    /// <param name="selectors">The selectors. All matchers of a selector must match.</param>
    /// <param name="range">The time range, inclusive.</param>
    IReadOnlyList<SeriesExemplars> Select(IReadOnlyList<IReadOnlyList<LabelMatcher>> selectors, TimeRange range);
}
