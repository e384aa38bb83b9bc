using Tsdb.Model.Reading;
using Tsdb.Model.Samples;
using Tsdb.Model.Time;
using Tsdb.Storage.Blocks.Columns;
using Tsdb.Storage.Chunks;
using Tsdb.Storage.Chunks.Reading;
using Tsdb.Storage.Tiering.Reading;

namespace Tsdb.Storage.Selecting;

/// <summary>Iterates over the matching series, merging the samples of all memtables and blocks.</summary>
/// <remarks>The cursors of one query share the snapshot and the immutable list of series.</remarks>
internal sealed class SeriesCursor : ISeriesCursor
{
    // Metrics have so few chunks in a shorter range that reading all their index entries is faster than a search.
    private const long ShortRangeNs = TimeWindow.LengthNs;

    // Days of this many series would fill the caches of decoded values, which are for dashboards.
    private const int MinScannedSeries = 4096;
    private const long MinScannedRangeNs = 24 * TimeWindow.LengthNs;

    private readonly SourceSnapshot _snapshot;
    private readonly SeriesSelection _selection;
    private readonly PartJoiner _series;
    private readonly IMemoryAccount? _memory;
    private readonly ReadingNotes? _notes;
    private readonly MissingChunks? _missing; // null if corruption fails the read
    private readonly CancellationToken _cancellationToken;
    private readonly RollupSamples? _rollupSamples; // null if no samples have expired
    private readonly bool _readsSamples;
    private readonly bool _isScan;
    private readonly bool _needsSample; // a chunk that overlaps the range is not enough
    private readonly MergedColumnReader _columns;
    private readonly LatestSampleReader? _latest; // null if all samples are read
    private readonly EndRanges? _endRanges; // null if the whole range is read
    private readonly bool _narrowsFloats;
    private readonly bool _narrowsOpaque;
    private readonly TierReader? _tier; // null if no source is tiered, as is _readAhead
    private readonly MergedOpaqueReader _opaque;
    private readonly List<ChunkSlice> _chunks = [];
    private readonly List<ChunkSlice> _opaqueChunks = [];
    private ReadAhead? _readAhead; // shared with the forks
    private TimeRange _range; // of the selection, or the part of it that MoveTo was given
    private CursorLabels _allLabels;
    private CursorLabels _someLabels;
    private int _position = -1;
    private int _prefetchedEnd; // the first position whose series has not been prefetched
    private bool _hasOpaque; // collected for the current series
    private bool _isDisposed;

    /// <summary>Takes ownership of the snapshot and of the memory charged for the series.</summary>
    /// <param name="snapshot">The sources to read.</param>
    /// <param name="series">The series.</param>
    /// <param name="selection">The selection.</param>
    /// <param name="rollupSamples">Reconstructs expired samples from rollups; null if not needed.</param>
    /// <param name="readsSamples">False to return only labels, of the series that have data in the range. The join must agree.</param>
    /// <param name="cancellationToken">Cancels the read.</param>
    public SeriesCursor(
        SourceSnapshot snapshot,
        PartJoiner series,
        SeriesSelection selection,
        RollupSamples? rollupSamples,
        bool readsSamples,
        CancellationToken cancellationToken)
    {
        _readsSamples = readsSamples;
        _needsSample = selection.LabelsOnly;
        _rollupSamples = rollupSamples;
        _snapshot = snapshot;
        _series = series;
        _selection = selection;
        _range = selection.Range;
        _isScan = series.Heads.Length >= MinScannedSeries && Timestamps.AddSaturating(_range.MinTimeNs, MinScannedRangeNs) < _range.MaxTimeNs;
        _columns = new MergedColumnReader(selection.RecentTimestamps);
        _opaque = new MergedOpaqueReader(selection.RecentTimestamps) { Filter = selection.IsTyped ? selection.ValueFilter : null };
        _memory = selection.Memory;
        _notes = selection.Notes;
        _missing = _notes is null ? null : new MissingChunks(_notes);
        _cancellationToken = cancellationToken;
        _latest = selection.LatestOnly && rollupSamples is null ? new LatestSampleReader(_columns, _range) : null;
        _narrowsFloats = !selection.IsTyped
            && (selection.AsWritten || _latest is null || Timestamps.AddSaturating(_range.MinTimeNs, ShortRangeNs) < _range.MaxTimeNs);
        _narrowsOpaque = selection.IsTyped || (selection.LatestOnly && selection.LatestHistogramOnly);
        SampleEnds? needed = selection.LatestOnly ? new SampleEnds(Count: 1, FromEnd: true) : selection.Ends;
        _endRanges = needed is { } ends && rollupSamples is null && (_narrowsFloats || _narrowsOpaque) ? new EndRanges(snapshot, series, _range, ends) : null;
        if (snapshot.Tier is not null)
        {
            _readAhead = new ReadAhead(snapshot, series, isLatestOnly: _latest is not null);
            _tier = new TierReader(selection, isLatestOnly: _latest is not null, CoverCurrent, cancellationToken);
        }
    }

    /// <inheritdoc/>
    public int CountEstimate => _series.Heads.Length;

    /// <inheritdoc/>
    public IColumnReader Columns => (IColumnReader?)_latest ?? _columns;

    /// <inheritdoc/>
    public bool MayHaveHistograms { get; private set; }

    /// <inheritdoc/>
    public IHistogramReader Histograms
    {
        get
        {
            ObjectDisposedException.ThrowIf(_isDisposed, this);
            if (!_hasOpaque)
            {
                TimeRange range = RangeOf(_position, SampleKind.Histogram);
                CollectOpaque(range);
                _opaque.Reset(_opaqueChunks, range, _selection.IsTyped && _endRanges?.Ends is { FromEnd: true } ends ? ends.Count : 0);
                _hasOpaque = true;
            }

            return _opaque;
        }
    }

    /// <inheritdoc/>
    public ReadOnlySpan<byte> Labels => LabelsAt(_position);

    /// <inheritdoc/>
    public bool HasRandomAccess => _readsSamples && _tier is null; // tiered chunks are fetched in the order of the series

    // A few samples are not worth caching the decoded series. The parts of a series are read at the same time, and one must not change the runs of another.
    private bool ToDecode => _latest is null && _endRanges is null && !_isScan && _range == _selection.Range;

    /// <inheritdoc/>
    public ReadOnlySpan<byte> LabelsAt(int position)
    {
        ObjectDisposedException.ThrowIf(_isDisposed, this);
        return _allLabels.Read(_snapshot, _series[_series.Heads[position]], names: null);
    }

    /// <inheritdoc/>
    public ReadOnlySpan<byte> LabelsWith(byte[][] names)
    {
        ObjectDisposedException.ThrowIf(_isDisposed, this);
        return _someLabels.Read(_snapshot, _series[_series.Heads[_position]], names);
    }

    /// <inheritdoc/>
    public bool MoveNext()
    {
        ObjectDisposedException.ThrowIf(_isDisposed, this);
        _cancellationToken.ThrowIfCancellationRequested();
        if (!_readsSamples)
        {
            return MoveToNextWithData();
        }

        if (_position + 1 >= _series.Heads.Length)
        {
            CloseLabels(); // the next selector of the query can then borrow the same row reader
            return false;
        }

        _position++;
        _hasOpaque = false;
        if (_position >= _prefetchedEnd)
        {
            _prefetchedEnd = _position + SeriesPrefetch.Run(_snapshot, _series, _position, ToDecode);
        }

        // A typed series has no floats, and no source overlaps an empty range.
        TimeRange range = _selection.IsTyped && _endRanges is not null ? new TimeRange(long.MaxValue, long.MinValue) : RangeOf(_position, SampleKind.Float);
        CollectChunks(range);
        if (_latest is null)
        {
            _columns.Reset(_chunks, range);
            if (_endRanges is not null)
            {
                _columns.KeepEnds(_endRanges.Ends);
            }
        }
        else
        {
            _latest.Reset(_chunks);
        }

        return true;
    }

    /// <inheritdoc/>
    public ISeriesCursor? Fork() => Fork(_selection.RecentTimestamps);

    /// <inheritdoc/>
    public ISeriesCursor? Fork(RecentTimestamps? recent)
    {
        ObjectDisposedException.ThrowIf(_isDisposed, this);
        if (!_readsSamples)
        {
            return null; // series may be skipped, so the count is not exact
        }

        // The fork gets no memory account, so the series are charged only once.
        SeriesSelection selection = _selection with { Memory = null, GiveWay = null, RecentTimestamps = recent };
        var fork = new SeriesCursor(_snapshot, _series, selection, _rollupSamples?.Fork(), _readsSamples, _cancellationToken) { _readAhead = _readAhead };
        _snapshot.Share();
        return fork;
    }

    /// <inheritdoc/>
    public void Seek(int position)
    {
        ArgumentOutOfRangeException.ThrowIfGreaterThan((uint)position, (uint)_series.Heads.Length, nameof(position));
        _position = position - 1;
        _prefetchedEnd = 0;
        _range = _selection.Range;
    }

    /// <inheritdoc/>
    public void MoveTo(int position, TimeRange? part = null)
    {
        ArgumentOutOfRangeException.ThrowIfGreaterThanOrEqual((uint)position, (uint)_series.Heads.Length, nameof(position));
        _position = position - 1;
        _prefetchedEnd = position + 1;
        _range = part?.Intersect(_selection.Range) ?? _selection.Range;
        MoveNext();
    }

    /// <inheritdoc/>
    public void DescribeChunks(int position, List<(TimeRange Range, int Count)> chunks)
    {
        ObjectDisposedException.ThrowIf(_isDisposed, this);
        List<ChunkSlice> found = [];
        MissingChunks? ignored = _notes is null ? null : new MissingChunks(_notes); // the read reports them
        SampleKind kind = _selection.IsTyped ? SampleKind.Histogram : SampleKind.Float;
        for (int index = _series.Heads[position]; index >= 0; index = _series[index].Next)
        {
            _snapshot.Collect(_series[index].Source, _series[index].Series, kind, _selection.Range, found, ignored);
        }

        chunks.AddRange(found.Select(chunk => (new TimeRange(chunk.MinTimeNs, chunk.MaxTimeNs), chunk.Count)));
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        if (_isDisposed)
        {
            return; // a second release would free the snapshot while a fork reads it
        }

        _isDisposed = true;
        CloseLabels();
        if (_snapshot.TryDispose())
        {
            _readAhead?.Abandon();
        }

        _tier?.Dispose();
        _columns.Dispose();
        _latest?.Dispose();
        _opaque.Close();
        _rollupSamples?.Dispose();
        _memory?.Give(_series.HeldBytes);
    }

    private void CloseLabels()
    {
        _allLabels.Close();
        _someLabels.Close();
    }

    // The join has checked memtables and blocks. They come first, so a series whose first part is in a rollup block has only rollups.
    private bool MoveToNextWithData()
    {
        while (_position + 1 < _series.Heads.Length)
        {
            _cancellationToken.ThrowIfCancellationRequested();
            _position++;
            if (_series[_series.Heads[_position]].Source < _snapshot.FirstRollup)
            {
                return true;
            }

            CollectChunks(_range);
            _columns.Reset(_chunks, _range);
            if (_needsSample ? _columns.MoveNext() : _chunks.Count > 0)
            {
                return true;
            }
        }

        return false;
    }

    private TimeRange RangeOf(int position, SampleKind kind) =>
        _endRanges is not null && (kind == SampleKind.Float ? _narrowsFloats : _narrowsOpaque) ? _endRanges.Of(position, kind) : _range;

    private void CoverCurrent() => _readAhead!.Cover(_position, RangeOf, _cancellationToken);

    private void CollectChunks(TimeRange range)
    {
        _chunks.Clear();
        _tier?.Reset();
        bool mayHaveOpaque = false;
        for (int index = _series.Heads[_position]; index >= 0; index = _series[index].Next)
        {
            mayHaveOpaque |= _endRanges?.MayHold(_series[index].Source, range) == false
                || _snapshot.CollectChunks(_series[index].Source, _series[index].Series, range, _chunks, _missing, ToDecode, _tier);
        }

        MayHaveHistograms = mayHaveOpaque;
        for (int i = 0; _isScan && i < _chunks.Count; i++)
        {
            _chunks[i] = _chunks[i] with { IsScanned = true };
        }

        _rollupSamples?.Collect(Labels, _series, _position, _chunks);
        ReportMissing(_chunks);
    }

    private void CollectOpaque(TimeRange range)
    {
        _opaqueChunks.Clear();
        for (int index = _series.Heads[_position]; index >= 0; index = _series[index].Next)
        {
            if (_endRanges?.MayHold(_series[index].Source, range) != false)
            {
                _snapshot.CollectOpaque(_series[index].Source, _series[index].Series, range, _opaqueChunks, _missing, _tier);
            }
        }

        ReportMissing(_opaqueChunks);
    }

    private void ReportMissing(List<ChunkSlice> rest)
    {
        if (_missing is { Count: > 0 })
        {
            _missing.Report(Labels, _range, rest);
        }
    }
}
