using Tsdb.Model.Errors;
using Tsdb.Model.Reading;

namespace Tsdb.Storage;

/// <summary>
/// A view of a data directory while its engine is opening: WAL replay progress, and the samples in blocks. Create one for each open. Thread-safe.
/// </summary>
internal sealed class RecoveryView
{
    private static readonly TimeSpan RetryWhileOpening = TimeSpan.FromSeconds(1);

    private long _totalBytes;
    private long _replayedBytes;
    private volatile ISeriesSource? _sealed; // null before the blocks are open and after recovery ends

    /// <summary>Creates a view for a recovery that has not started.</summary>
    public RecoveryView() => Series = new SealedSeries(this);

    /// <summary>The WAL bytes to replay; 0 until known.</summary>
    public long TotalBytes => Volatile.Read(ref _totalBytes);

    /// <summary>The WAL bytes replayed so far.</summary>
    public long ReplayedBytes => Math.Min(Volatile.Read(ref _replayedBytes), TotalBytes);

    /// <summary>
    /// The samples in blocks. Serves selections that end before the oldest sample in the WAL, with complete results. Throws <see cref="UnavailableException"/>
    /// for other selections, and before the blocks are open.
    /// </summary>
    public ISeriesSource Series { get; }

    /// <summary>Describes the progress of the recovery.</summary>
    public override string ToString() => TotalBytes == 0
        ? "the database is being opened"
        : string.Create(
            System.Globalization.CultureInfo.InvariantCulture,
            $"the WAL is being replayed, {Mebibytes(ReplayedBytes):F1} of {Mebibytes(TotalBytes):F1} MiB ({100 * ReplayedBytes / TotalBytes} %) so far");

    /// <summary>Adds to the total bytes to replay.</summary>
    internal void Expect(long bytes) => Interlocked.Add(ref _totalBytes, bytes);

    /// <summary>Adds to the bytes replayed.</summary>
    internal void Advance(long bytes) => Interlocked.Add(ref _replayedBytes, bytes);

    /// <summary>Starts serving the samples in blocks.</summary>
    internal void StartServing(ISeriesSource sealedSeries) => _sealed = sealedSeries;

    /// <summary>Stops serving them: the engine has taken over, or recovery failed.</summary>
    internal void StopServing() => _sealed = null;

    /// <summary>Creates the exception for a request that must wait for recovery.</summary>
    internal UnavailableException NotYet(string what) => new($"{what}: {this}.", RetryWhileOpening);

    private static double Mebibytes(long bytes) => bytes / (double)(1 << 20);

    private sealed class SealedSeries(RecoveryView view) : ISeriesSource
    {
        private ISeriesSource Source => view._sealed ?? throw view.NotYet("Samples cannot be read yet");

        public ISeriesCursor Select(SeriesSelection selection, CancellationToken cancellationToken) => Source.Select(selection, cancellationToken);

        public IReadOnlyList<string> LabelNames(SeriesSelection selection, CancellationToken cancellationToken) =>
            Source.LabelNames(selection, cancellationToken);

        public IReadOnlyList<string> LabelValues(string labelName, SeriesSelection selection, CancellationToken cancellationToken) =>
            Source.LabelValues(labelName, selection, cancellationToken);
    }
}
