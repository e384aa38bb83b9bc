using Tsdb.Model.Exemplars;
using Tsdb.Model.Files;
using Tsdb.Model.Labels;
using Tsdb.Model.Matching;
using Tsdb.Model.Placement;
using Tsdb.Model.Time;
using Tsdb.Storage.Postings;
using Tsdb.Storage.Records;

namespace Tsdb.Storage.Exemplars;

/// <summary>Keeps the latest exemplars in memory and in the EXEMPLARS file. Thread-safe.</summary>
internal sealed class ExemplarStore : IExemplarStore, IDisposable
{
    /// <summary>The OpenMetrics limit on the total characters in the labels of an exemplar.</summary>
    public const int MaxLabelCharacters = 128;

    private const long MaxBytes = 64L << 20;
    private const int MinRewriteBytes = 4 << 20;

    private readonly Lock _gate = new(); // guards the table
    private readonly ExemplarTable _table;
    private readonly int _maxCount;
    private readonly Func<long> _oldestKeptNs;
    private readonly RecordLog _file;
    private readonly UnsavedChanges<StoredExemplar> _changes;
    private volatile bool _hasDeleted; // the file still contains deleted exemplars

    private ExemplarStore(IFileSystem files, string directory, int maxCount, Func<long> oldestKeptNs)
    {
        _maxCount = maxCount;
        _oldestKeptNs = oldestKeptNs;
        OldestRetainedNs = oldestKeptNs;
        _table = new ExemplarTable(Math.Max(1, maxCount), MaxBytes);
        _changes = new UnsavedChanges<StoredExemplar>(_gate, Write, "exemplars");
        _file = new RecordLog(files, directory, ExemplarFile.Name, MinRewriteBytes);
        if (_file.TryReadAll() is { } bytes)
        {
            // Bytes after the last complete record are a torn write.
            int wholeBytes = RecordFormat.ValidLength(bytes);
            int unreadBytes = ExemplarFile.Decode(bytes, _file.FilePath, _table);
            CorruptBytes = unreadBytes == bytes.Length - wholeBytes ? 0 : unreadBytes;
            if (CorruptBytes == 0)
            {
                _file.OpenForAppend(wholeBytes, contentBytes: _table.All.Sum(exemplar => (long)exemplar.Series.Length + exemplar.Labels.Length));
            }
        }
    }

    /// <summary>The number of unreadable bytes in the file. The next write drops them.</summary>
    public long CorruptBytes { get; }

    /// <summary>Returns the cutoff for removal, which is earlier than that for reads during the grace period of a shortened retention.</summary>
    public Func<long> OldestRetainedNs { private get; set; }

    /// <summary>Opens the store. The caller must hold the data directory lock.</summary>
    /// <param name="files">The file system.</param>
    /// <param name="directory">The data directory.</param>
    /// <param name="maxCount">The maximum number of exemplars; 0 keeps none.</param>
    /// <param name="oldestKeptNs">Returns the retention cutoff, which also applies to exemplars.</param>
    /// <exception cref="Model.Errors.DataFolderException">The file has a newer format version.</exception>
    public static ExemplarStore Open(IFileSystem files, string directory, int maxCount, Func<long> oldestKeptNs) =>
        new(files, directory, maxCount, oldestKeptNs);

    /// <summary>Returns true if <see cref="Add"/> would keep an exemplar.</summary>
    public bool Accepts(ReadOnlySpan<byte> labels, long timestampNs) => timestampNs >= _oldestKeptNs() && Fits(labels);

    /// <inheritdoc/>
    public bool Add(ReadOnlySpan<byte> series, ReadOnlySpan<byte> labels, long timestampNs, double value) =>
        timestampNs >= _oldestKeptNs() && AddRetained(series, labels, timestampNs, value);

    /// <summary>Like <see cref="Add"/> for an exemplar from another node, which may be hidden.</summary>
    public bool AddRetained(ReadOnlySpan<byte> series, ReadOnlySpan<byte> labels, long timestampNs, double value)
    {
        if (!Fits(labels) || timestampNs < OldestRetainedNs())
        {
            return false;
        }

        var exemplar = new StoredExemplar(series.ToArray(), labels.ToArray(), timestampNs, value);
        lock (_gate)
        {
            if (_table.TryAdd(exemplar))
            {
                _changes.Add(exemplar);
            }
        }

        return true;
    }

    /// <inheritdoc/>
    public ValueTask SaveAsync(CancellationToken cancellationToken) => _changes.SaveAsync(cancellationToken);

    /// <inheritdoc/>
    public IReadOnlyList<SeriesExemplars> Select(IReadOnlyList<IReadOnlyList<LabelMatcher>> selectors, TimeRange range)
    {
        var kept = new TimeRange(Math.Max(range.MinTimeNs, _oldestKeptNs()), range.MaxTimeNs);
        lock (_gate)
        {
            return _table.Select(selectors, kept);
        }
    }

    /// <summary>Durably deletes the exemplars in a range from the series that match any selector.</summary>
    /// <exception cref="Model.Errors.UnavailableException">The disk write failed; the exemplars would reappear after a restart.</exception>
    public void Delete(IReadOnlyList<IReadOnlyList<LabelMatcher>> selectors, TimeRange range, ShardSet? shards = null)
    {
        lock (_gate)
        {
            int deleted = _table.RemoveWhere(exemplar =>
                range.Contains(exemplar.TimestampNs) && selectors.Any(selector => ExemplarTable.Matches(selector, exemplar.Series))
                && ShardFilter.Includes(shards, exemplar.Series));
            if (deleted == 0)
            {
                return;
            }

            _hasDeleted = true;
            _changes.Touch();
        }

        _changes.Save();
    }

    /// <summary>Returns the exemplars added since the previous call, in order, for replication.</summary>
    /// <param name="cursor">The cursor: 0 initially, then as updated by the previous call.</param>
    /// <param name="maxCount">The maximum number to return.</param>
    public IReadOnlyList<StoredExemplar> ReadNext(ref long cursor, int maxCount)
    {
        lock (_gate)
        {
            int left = (int)Math.Min(_table.TotalAdded - cursor, _table.All.Count);
            if (left == 0)
            {
                cursor = _table.TotalAdded;
                return [];
            }

            int count = Math.Min(left, maxCount);
            cursor = _table.TotalAdded - left + count;
            return [.. _table.All.Skip(_table.All.Count - left).Take(count)];
        }
    }

    /// <summary>Closes the file. No call may be in flight.</summary>
    public void Dispose() => _file.Dispose();

    // In canonical labels, 0xFF terminates each string and never occurs inside one.
    private static int CharactersOf(ReadOnlySpan<byte> canonical)
    {
        int count = 0;
        foreach (byte unit in canonical)
        {
            count += (unit & 0xC0) != 0x80 && unit != CanonicalLabels.Terminator ? 1 : 0;
        }

        return count;
    }

    private bool Fits(ReadOnlySpan<byte> labels) => _maxCount > 0 && CharactersOf(labels) <= MaxLabelCharacters;

    private void Write(IReadOnlyList<StoredExemplar> changed)
    {
        if (_hasDeleted || _file.NeedsRewrite || !_file.TryAppend(ExemplarFile.EncodeRecords(changed, _file.LengthBytes)))
        {
            _hasDeleted = false; // reset before the snapshot: exemplars deleted later may still be in the file
            _file.Rewrite(ExemplarFile.Encode(Snapshot()));
        }
    }

    private StoredExemplar[] Snapshot()
    {
        long oldestNs = OldestRetainedNs();
        lock (_gate)
        {
            return [.. _table.All.Where(exemplar => exemplar.TimestampNs >= oldestNs)];
        }
    }
}
