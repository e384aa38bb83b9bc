using Tsdb.Model.Labels;
using Tsdb.Model.Reading;
using Tsdb.Storage.Head.Memtable;
using Tsdb.Storage.Head.Series;
using Tsdb.Storage.Selecting;

namespace Tsdb.Storage;

/// <summary>An in-memory series source that reads like an engine's head, but has no data directory, threads or metrics.</summary>
/// <remarks>One thread adds all samples before the first read; then any number of threads may read. Dispose it after the last read.</remarks>
internal sealed class StandaloneSeries : ISeriesSource, IDisposable
{
    private readonly SeriesTable _series = new();
    private readonly ShardMemtable _samples = new();
    private bool _isDisposed;

    /// <summary>Adds a sample.</summary>
    /// <param name="labels">Its series.</param>
    /// <param name="timestampNs">Nanoseconds since the Unix epoch, in any order.</param>
    /// <param name="value">Any double.</param>
    public void Add(LabelSet labels, long timestampNs, double value)
    {
        ArgumentNullException.ThrowIfNull(labels);
        ObjectDisposedException.ThrowIf(_isDisposed, this);
        _samples.Append(_series.GetOrAdd(labels.Canonical), timestampNs, value);
    }

    /// <inheritdoc/>
    public ISeriesCursor Select(SeriesSelection selection, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(selection);
        ObjectDisposedException.ThrowIf(_isDisposed, this);
        SourceSnapshot snapshot = SourceSnapshot.Of(_series, _samples);
        try
        {
            PartJoiner joined = PartJoiner.Join(snapshot, selection, !selection.LabelsOnly, cancellationToken);
            return new SeriesCursor(snapshot, joined, selection, rollupSamples: null, !selection.LabelsOnly, cancellationToken);
        }
        catch
        {
            snapshot.Dispose();
            throw;
        }
    }

    /// <inheritdoc/>
    public IReadOnlyList<string> LabelNames(SeriesSelection selection, CancellationToken cancellationToken) =>
        Collect(selection, (label, names) => names.Add(label.Name), cancellationToken);

    /// <inheritdoc/>
    public IReadOnlyList<string> LabelValues(string labelName, SeriesSelection selection, CancellationToken cancellationToken)
    {
        byte[] name = System.Text.Encoding.UTF8.GetBytes(labelName);
        return Collect(
            selection,
            (label, values) =>
            {
                if (label.Name.SequenceEqual(name))
                {
                    values.Add(label.Value);
                }
            },
            cancellationToken);
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        // A second release would free the samples while a cursor reads them.
        if (!Interlocked.Exchange(ref _isDisposed, true))
        {
            _samples.Release();
        }
    }

    private IReadOnlyList<string> Collect(SeriesSelection selection, LabelCollector take, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(selection);
        var found = new Utf8StringSet(selection.Memory);
        using ISeriesCursor cursor = Select(selection with { LabelsOnly = false }, cancellationToken);
        while (cursor.MoveNext())
        {
            ReadOnlySpan<byte> labels = cursor.Labels;
            bool hasSamples = cursor.Columns.MoveNext();
            while (hasSamples && !labels.IsEmpty)
            {
                take(CanonicalLabels.TakeFirst(ref labels), found);
            }
        }

        return found.ToSortedStrings();
    }

    private delegate void LabelCollector(LabelView label, Utf8StringSet found);
}
