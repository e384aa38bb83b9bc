using Tsdb.Model.Errors;
using Tsdb.Model.Reading;
using Tsdb.Storage.Blocks;
using Tsdb.Storage.Masking;
using Tsdb.Storage.Retention;
using Tsdb.Storage.Rollups;
using Tsdb.Storage.Selecting;

namespace Tsdb.Storage.Recovery;

/// <summary>The <see cref="ISeriesSource"/> used during WAL replay: serves selections that end before the oldest sample in the WALs from blocks.</summary>
/// <param name="blocks">The published blocks.</param>
/// <param name="masks">Hides deleted and expired samples.</param>
/// <param name="retention">The retention policy.</param>
/// <param name="rollups">The rollups.</param>
/// <param name="horizon">The oldest timestamp in the WALs.</param>
/// <param name="view">Reports replay progress.</param>
internal sealed class SealedSeriesSource(
    BlockSet blocks, SampleMasks masks, RetentionPolicy retention, RollupSet rollups, WalHorizon horizon, RecoveryView view) : ISeriesSource
{
    private readonly EngineSeriesSource _sealed = new([], blocks, masks, retention, rollups);

    /// <inheritdoc/>
    /// <exception cref="UnavailableException">The WAL may contain samples in the range.</exception>
    public ISeriesCursor Select(SeriesSelection selection, CancellationToken cancellationToken) => _sealed.Select(Complete(selection), cancellationToken);

    /// <inheritdoc/>
    /// <exception cref="UnavailableException">The WAL may contain samples in the range.</exception>
    public IReadOnlyList<string> LabelNames(SeriesSelection selection, CancellationToken cancellationToken) =>
        _sealed.LabelNames(Complete(selection), cancellationToken);

    /// <inheritdoc/>
    /// <exception cref="UnavailableException">The WAL may contain samples in the range.</exception>
    public IReadOnlyList<string> LabelValues(string labelName, SeriesSelection selection, CancellationToken cancellationToken) =>
        _sealed.LabelValues(labelName, Complete(selection), cancellationToken);

    private SeriesSelection Complete(SeriesSelection selection) => selection.Range.MaxTimeNs < horizon.OldestTimeNs
        ? selection
        : throw view.NotYet("Samples in this time range may still be in the WAL");
}
