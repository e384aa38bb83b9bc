using System.Runtime.InteropServices;
using Tsdb.Model.Labels;
using Tsdb.Model.Matching;
using Tsdb.Model.Placement;
using Tsdb.Model.Reading;
using Tsdb.Model.Samples;
using Tsdb.Model.Time;
using Tsdb.Model.Writing;
using Tsdb.Storage.Head.Shards;
using Tsdb.Storage.Postings;
using Tsdb.Storage.State;
using Tsdb.Storage.Tombstones;
using MatchType = Tsdb.Model.Matching.MatchType; // System.IO also has a MatchType

namespace Tsdb.Storage.Replication;

/// <summary>Merges the samples of another node's WAL tail into this database. Handles one feed from its start. Not thread-safe.</summary>
/// <remarks>
/// An existing sample takes precedence, unless an acknowledged tail has overwritten it. If the two differ, the one that remains is written, so that the other
/// node converges on it when it replays this WAL. Only the last version of each sample in the tail is merged, so an interrupted merge leaves nothing that its
/// repetition would have to replace.
/// </remarks>
internal sealed class ReturnedSamples
{
    private const int MaxConflictBytes = 32 << 20;
    private const int EntryBytes = 64;

    private readonly EngineAppender _appender;
    private readonly ISeriesSource _existing;
    private readonly Func<IReadOnlyList<Tombstone>> _deletions;
    private readonly TailOverwrites _overwrites = new();
    private readonly WalDecoder _previewDecoder;
    private readonly WalDecoder _decoder;
    private readonly WriteBatch _batch;
    private readonly Dictionary<LabelSet, List<Entry>> _samples = []; // of the current records
    private readonly Dictionary<long, double> _floats = [];           // the existing samples of one series
    private readonly Dictionary<long, byte[]> _opaque = [];
    private readonly List<(LabelSet Series, Entry Sample)> _conflicts = []; // samples that differ from existing ones, and are not merged yet
    private long _conflictBytes;

    /// <summary>Creates a merger for one feed.</summary>
    /// <param name="appender">The appender of clients. Its replicas are not waited for.</param>
    /// <param name="existing">The existing samples.</param>
    /// <param name="deletions">Returns the deletions that follow the records; samples that they cover are skipped.</param>
    /// <param name="shardCount">The shard count of the other database.</param>
    public ReturnedSamples(EngineAppender appender, ISeriesSource existing, Func<IReadOnlyList<Tombstone>> deletions, int shardCount)
    {
        _appender = appender;
        _existing = existing;
        _deletions = deletions;
        _batch = new WriteBatch(appender.ShardCount);
        _previewDecoder = new WalDecoder(
            Enumerable.Range(0, shardCount).Select(_ => new LabeledSampleVisitor((series, timestampNs, _, _) => _overwrites.Add(series, timestampNs))));
        _decoder = new WalDecoder(Enumerable.Range(0, shardCount).Select(_ => new LabeledSampleVisitor(Collect) { State = State }));
    }

    /// <summary>The last state record of each key so far, which the caller merges at the end.</summary>
    public HashSet<StateRecord> State { get; } = new(StateRecord.ByKey);

    /// <summary>Returns the virtual shards whose samples are merged; null for all.</summary>
    public Func<ShardSet?> Shards { get; init; } = () => null;

    /// <summary>For an acknowledged tail: finds which of some samples this database has written since the two WALs diverged.</summary>
    public Func<IEnumerable<(LabelSet, long)>, LaterWrites>? FindLater { get; init; }

    /// <summary>The number of samples merged so far that were missing or outdated.</summary>
    public long Count { get; private set; }

    /// <summary>The number of samples that differ from existing ones, and are dropped because the WAL no longer shows which are newer.</summary>
    public long Undecided { get; private set; }

    /// <summary>Reads a run of records without merging it. Call for the whole feed first.</summary>
    /// <exception cref="Model.Errors.CorruptionException">The records are corrupt.</exception>
    public void Preview(int shard, ReadOnlySpan<byte> records) => _previewDecoder.Read(shard, records);

    /// <summary>Merges the samples of a run of records, and waits until they are durable.</summary>
    /// <param name="shard">The source shard.</param>
    /// <param name="records">Whole records.</param>
    /// <param name="cancellationToken">Cancels the call, which is idempotent.</param>
    /// <exception cref="Model.Errors.CorruptionException">The records are corrupt.</exception>
    /// <exception cref="Model.Errors.UnavailableException">The storage is rejecting writes.</exception>
    public async Task ApplyAsync(int shard, ReadOnlyMemory<byte> records, CancellationToken cancellationToken)
    {
        _samples.Clear();
        _decoder.Read(shard, records.Span);
        await MergeAsync(later: null, defers: FindLater is not null, cancellationToken).ConfigureAwait(false);
        if (_conflictBytes >= MaxConflictBytes)
        {
            await ResolveConflictsAsync(cancellationToken).ConfigureAwait(false);
        }
    }

    /// <summary>Merges the samples that have waited for <see cref="FindLater"/>, which reads the WAL. Call after the last records.</summary>
    public async Task ResolveConflictsAsync(CancellationToken cancellationToken)
    {
        if (_conflicts.Count == 0)
        {
            return;
        }

        _samples.Clear();
        _conflicts.ForEach(conflict => Add(conflict.Series, conflict.Sample));
        try
        {
            using LaterWrites later = FindLater!(_conflicts.Select(conflict => (conflict.Series, conflict.Sample.TimestampNs)));
            await MergeAsync(later, defers: false, cancellationToken).ConfigureAwait(false);
        }
        catch (WalGoneException)
        {
            Undecided += _conflicts.Count;
            await MergeAsync(later: null, defers: false, cancellationToken).ConfigureAwait(false);
        }

        _conflicts.Clear();
        _conflictBytes = 0;
    }

    private static TimeRange RangeOf(List<Entry> samples) => new(samples.Min(sample => sample.TimestampNs), samples.Max(sample => sample.TimestampNs));

    private async Task MergeAsync(LaterWrites? later, bool defers, CancellationToken cancellationToken)
    {
        if (_samples.Count == 0)
        {
            return;
        }

        (int count, int earlier) = (0, _conflicts.Count);
        _appender.AppendDerived(RangeOf([.. _samples.Values.SelectMany(samples => samples)]), () =>
        {
            _conflicts.RemoveRange(earlier, _conflicts.Count - earlier); // those of a first call
            later?.Read(cancellationToken);
            count = FillBatch(later, defers, cancellationToken);
            return _batch;
        });
        await _appender.Unreplicated.WaitAsync(_batch, Durability.Always, cancellationToken).ConfigureAwait(false);
        Count += count;
        _conflictBytes += _conflicts.Skip(earlier).Sum(conflict => (long)EntryBytes + (conflict.Sample.Opaque?.Length ?? 0));
    }

    // Returns the number of samples that were missing or outdated.
    private int FillBatch(LaterWrites? later, bool defers, CancellationToken cancellationToken)
    {
        _batch.Reset();
        int count = 0;
        ShardSet? shards = Shards();
        foreach ((LabelSet labels, List<Entry> samples) in _samples.Where(series => ShardFilter.Includes(shards, series.Key.Canonical)))
        {
            Read(labels, samples, cancellationToken);
            SeriesHandle series = _appender.Resolve(labels.Canonical);
            Tombstone[] deletions = [.. _deletions().Where(deletion => deletion.Matches(labels.Canonical))];
            foreach (Entry sample in samples)
            {
                Entry? existing = ExistingAt(sample.TimestampNs);
                bool isDeleted = Array.Exists(deletions, deletion => deletion.Range.Contains(sample.TimestampNs));
                bool differs = existing?.HasValueOf(sample) == false;
                if (!isDeleted && (existing is null || (differs && later?.Include(labels, sample.TimestampNs) == false)))
                {
                    Write(series, sample);
                    count++;
                }
                else if (differs && defers && !isDeleted)
                {
                    _conflicts.Add((labels, sample));
                }
                else if (differs)
                {
                    Write(series, existing!.Value);
                }
            }
        }

        return count;
    }

    private Entry? ExistingAt(long timestampNs) => _opaque.TryGetValue(timestampNs, out byte[]? opaque) ? new Entry(timestampNs, 0, opaque)
        : _floats.TryGetValue(timestampNs, out double value) ? new Entry(timestampNs, value, Opaque: null)
        : null;

    private void Write(SeriesHandle series, Entry sample)
    {
        if (sample.Opaque is { } encoded)
        {
            _batch.AddOpaque(series, sample.TimestampNs, encoded);
        }
        else
        {
            _batch.Add(series, sample.TimestampNs, sample.Value);
        }
    }

    // Reads the existing samples of a series in the time range of its returned samples.
    private void Read(LabelSet labels, List<Entry> samples, CancellationToken cancellationToken)
    {
        _floats.Clear();
        _opaque.Clear();
        LabelMatcher[] matchers = [.. labels.Select(label => new LabelMatcher(MatchType.Equal, label.Name, label.Value))];
        using ISeriesCursor cursor = _existing.Select(new SeriesSelection(matchers, RangeOf(samples)), cancellationToken);
        while (cursor.MoveNext())
        {
            if (cursor.Labels.SequenceEqual(labels.Canonical)) // series with additional labels match too
            {
                Read(cursor);
            }
        }
    }

    private void Read(ISeriesCursor cursor)
    {
        foreach (Sample sample in cursor.Columns.ReadSamples())
        {
            _floats[sample.TimestampNs] = sample.Value;
        }

        while (cursor.Histograms.MoveNext())
        {
            _opaque[cursor.Histograms.TimestampNs] = cursor.Histograms.Encoded.ToArray();
        }
    }

    private void Collect(LabelSet series, long timestampNs, double value, ReadOnlySpan<byte> encoded)
    {
        if (!_overwrites.IsOverwritten(series, timestampNs))
        {
            Add(series, new Entry(timestampNs, value, encoded.IsEmpty ? null : encoded.ToArray()));
        }
    }

    private void Add(LabelSet series, Entry sample) => (CollectionsMarshal.GetValueRefOrAddDefault(_samples, series, out _) ??= []).Add(sample);

    /// <param name="TimestampNs">The timestamp.</param>
    /// <param name="Value">The float value.</param>
    /// <param name="Opaque">The opaque value; null for a float.</param>
    private readonly record struct Entry(long TimestampNs, double Value, byte[]? Opaque)
    {
        public bool HasValueOf(Entry other) => Opaque is not null || other.Opaque is not null
            ? Opaque.AsSpan().SequenceEqual(other.Opaque)
            : BitConverter.DoubleToInt64Bits(Value) == BitConverter.DoubleToInt64Bits(other.Value);
    }
}
