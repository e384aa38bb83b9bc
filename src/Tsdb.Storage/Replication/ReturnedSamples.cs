using System.Runtime.InteropServices;
using Tsdb.Model.Labels;
using Tsdb.Model.Matching;
using Tsdb.Model.Placement;
using Tsdb.Model.Reading;
using Tsdb.Model.Samples;
using Tsdb.Model.Schema;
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
/// repetition would have to replace. A wide integer's float and copies are merged in one batch (<see cref="TailPasses"/>).
/// </remarks>
internal sealed class ReturnedSamples
{
    private const int MaxDeferredBytes = 32 << 20;

    private readonly EngineAppender _appender;
    private readonly ISeriesSource _existing;
    private readonly Func<IReadOnlyList<Tombstone>> _deletions;
    private readonly WalDecoder _previewDecoder;
    private readonly int _shardCount;
    private readonly WriteBatch _batch;
    private readonly Dictionary<LabelSet, List<Entry>> _samples = []; // of the current records
    private readonly Dictionary<long, double> _floats = [];           // the existing samples of one series
    private readonly Dictionary<long, byte[]> _opaque = [];           // without the integers
    private readonly Dictionary<long, byte[]> _integers = [];
    private readonly List<(LabelSet Series, Entry Sample)> _deferred = []; // conflicts with existing samples, or all samples of a wide pass
    private WalDecoder _decoder;
    private long _deferredBytes;
    private int _pass;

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
        _shardCount = shardCount;
        _previewDecoder = CreateDecoder((series, timestampNs, value, encoded) => Passes.Add(series, timestampNs, value, encoded), state: null);
        _decoder = CreateDecoder(Collect, State);
    }

    /// <summary>Divides the feed.</summary>
    public TailPasses Passes { private get; init; } = new(MaxDeferredBytes);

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

    /// <summary>True once the last pass over the feed is finished.</summary>
    public bool IsComplete => _pass == Passes.Count;

    private bool IsWidePass => _pass > 0;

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
        await MergeAsync(later: null, defers: true, cancellationToken).ConfigureAwait(false);
        if (!IsWidePass && _deferredBytes >= MaxDeferredBytes)
        {
            await MergeDeferredAsync(cancellationToken).ConfigureAwait(false);
        }
    }

    /// <summary>Merges the deferred samples. Call after the last records, and apply the feed again until <see cref="IsComplete"/>.</summary>
    public async Task FinishPassAsync(CancellationToken cancellationToken)
    {
        await MergeDeferredAsync(cancellationToken).ConfigureAwait(false);
        Passes.Rewind();
        (_pass, _decoder) = (_pass + 1, CreateDecoder(Collect, state: null));
    }

    private static TimeRange RangeOf(List<Entry> samples) => new(samples.Min(sample => sample.TimestampNs), samples.Max(sample => sample.TimestampNs));

    // Returns true if this database is known not to have written a rival of a sample since the WALs diverged.
    private static bool IsLatest(LabelSet series, Entry sample, LaterWrites? later) =>
        later is not null && !(sample.IsInteger ? later.IncludeInteger(series, sample.TimestampNs) : later.Include(series, sample.TimestampNs));

    private WalDecoder CreateDecoder(LabeledSampleVisitor.OnSample onSample, HashSet<StateRecord>? state) =>
        new(Enumerable.Range(0, _shardCount).Select(_ => new LabeledSampleVisitor(onSample) { State = state }));

    // Conflicts wait for each other, because FindLater reads the WAL.
    private async Task MergeDeferredAsync(CancellationToken cancellationToken)
    {
        if (_deferred.Count == 0)
        {
            return;
        }

        _samples.Clear();
        _deferred.ForEach(one => Add(one.Series, one.Sample));
        try
        {
            using LaterWrites? later = FindLater?.Invoke(_deferred.Select(one => (one.Series, one.Sample.TimestampNs)));
            await MergeAsync(later, defers: false, cancellationToken).ConfigureAwait(false);
        }
        catch (WalGoneException)
        {
            Undecided += await MergeAsync(later: null, defers: false, cancellationToken).ConfigureAwait(false);
        }

        _deferred.Clear();
        _deferredBytes = 0;
    }

    // Returns the number of samples that have given way to existing ones.
    private async Task<int> MergeAsync(LaterWrites? later, bool defers, CancellationToken cancellationToken)
    {
        if (_samples.Count == 0)
        {
            return 0;
        }

        (int count, int dropped, int earlier) = (0, 0, _deferred.Count);
        _appender.AppendDerived(RangeOf([.. _samples.Values.SelectMany(samples => samples)]), () =>
        {
            _deferred.RemoveRange(earlier, _deferred.Count - earlier); // those of a first call
            later?.Read(cancellationToken);
            (count, dropped) = FillBatch(later, defers, cancellationToken);
            return _batch;
        });
        await _appender.Unreplicated.WaitAsync(_batch, Durability.Always, cancellationToken).ConfigureAwait(false);
        Count += count;
        _deferredBytes += _deferred.Skip(earlier).Sum(one => (long)TailPasses.SampleBytes + (one.Sample.Opaque?.Length ?? 0));
        return dropped;
    }

    // Returns the numbers of samples that were missing or outdated, and that have given way.
    private (int Count, int Dropped) FillBatch(LaterWrites? later, bool defers, CancellationToken cancellationToken)
    {
        _batch.Reset();
        (int count, int dropped) = (0, 0);
        ShardSet? shards = Shards();
        foreach ((LabelSet labels, List<Entry> samples) in _samples.Where(series => ShardFilter.Includes(shards, series.Key.Canonical)))
        {
            Read(labels, samples, cancellationToken);
            SeriesHandle series = _appender.Resolve(labels.Canonical);
            Tombstone[] deletions = [.. _deletions().Where(deletion => deletion.Matches(labels.Canonical))];
            foreach (Entry sample in samples)
            {
                Entry? existing = RivalOf(sample);
                bool isDeleted = Array.Exists(deletions, deletion => deletion.Range.Contains(sample.TimestampNs));
                bool differs = existing?.HasValueOf(sample) == false;
                if (!isDeleted && defers && (IsWidePass || (differs && FindLater is not null)))
                {
                    _deferred.Add((labels, sample));
                    continue;
                }

                bool prevails = !isDeleted && (existing is null || IsLatest(labels, sample, later));
                bool isChange = existing is null || differs;
                count += prevails && isChange ? 1 : 0;
                dropped += !prevails && differs ? 1 : 0;
                Entry? remaining = prevails ? sample : existing;
                if (sample.IsInteger && _opaque.TryGetValue(sample.TimestampNs, out byte[]? text))
                {
                    // On the other node the integer has replaced any string, so both are written again. Only a later string remains.
                    Write(series, remaining);
                    if (prevails && later?.Include(labels, sample.TimestampNs) == false)
                    {
                        _opaque.Remove(sample.TimestampNs); // for a string of the tail that follows
                    }
                    else
                    {
                        Write(series, sample with { Opaque = text });
                    }
                }
                else if (isChange)
                {
                    Write(series, remaining);
                }
            }
        }

        return (count, dropped);
    }

    // Returns the existing sample that replaces a returned one if it is newer. A string does not replace an integer.
    private Entry? RivalOf(Entry sample)
    {
        byte[]? opaque = sample.IsInteger ? null : _opaque.GetValueOrDefault(sample.TimestampNs);
        opaque ??= _integers.GetValueOrDefault(sample.TimestampNs);
        return opaque is not null ? new Entry(sample.TimestampNs, 0, opaque)
            : _floats.TryGetValue(sample.TimestampNs, out double value) ? new Entry(sample.TimestampNs, value, Opaque: null)
            : null;
    }

    private void Write(SeriesHandle series, Entry? sample)
    {
        if (sample is { Opaque: { } encoded } opaque)
        {
            _batch.AddOpaque(series, opaque.TimestampNs, encoded);
        }
        else if (sample is { } number)
        {
            _batch.Add(series, number.TimestampNs, number.Value);
        }
    }

    // Reads the existing samples of a series in the time range of its returned samples.
    private void Read(LabelSet labels, List<Entry> samples, CancellationToken cancellationToken)
    {
        _floats.Clear();
        _opaque.Clear();
        _integers.Clear();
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

        for (IHistogramReader values = cursor.Histograms; values.MoveNext();)
        {
            (OpaqueValue.IsInteger(values.Encoded) ? _integers : _opaque)[values.TimestampNs] = values.Encoded.ToArray();
            if (!values.ShadowedInteger.IsEmpty)
            {
                _integers[values.TimestampNs] = values.ShadowedInteger.ToArray();
            }
        }
    }

    private void Collect(LabelSet series, long timestampNs, double value, ReadOnlySpan<byte> encoded)
    {
        if (Passes.Next(series, timestampNs, value, encoded) == _pass)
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
        public bool IsInteger => OpaqueValue.IsInteger(Opaque);

        public bool HasValueOf(Entry other) => Opaque is not null || other.Opaque is not null
            ? Opaque.AsSpan().SequenceEqual(other.Opaque)
            : BitConverter.DoubleToInt64Bits(Value) == BitConverter.DoubleToInt64Bits(other.Value);
    }
}
