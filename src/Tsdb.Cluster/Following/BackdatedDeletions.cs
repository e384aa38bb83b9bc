using Tsdb.Model.Labels;
using Tsdb.Model.Matching;
using Tsdb.Model.Placement;
using Tsdb.Model.Reading;
using Tsdb.Model.Samples;
using Tsdb.Model.Time;
using Tsdb.Model.Writing;
using Tsdb.Storage;
using Tsdb.Storage.Postings;
using Tsdb.Storage.Replication;
using Tsdb.Storage.Wal.Format;
using Tsdb.Storage.Wal.Replay;
using MatchType = Tsdb.Model.Matching.MatchType; // System.IO also has a MatchType

namespace Tsdb.Cluster.Following;

/// <summary>Applies deletions as of an earlier WAL position, so that samples written since then are preserved. Not thread-safe.</summary>
/// <remarks>Each deletion is split into ranges around those samples. Deleting and rewriting them would lose them in a crash.</remarks>
internal sealed class BackdatedDeletions : IDisposable
{
    private const int MaxLaterSamples = 20_000_000; // their timestamps are held in memory
    private const int MaxTombstones = 2_000;        // per deletion: writes are paused while they are recorded

    private readonly StorageEngine _storage;
    private readonly IReadOnlyList<SeriesSelection> _deletions;
    private readonly WalFeed _feed;
    private readonly WalDecoder _decoder;
    private readonly Dictionary<LabelSet, List<long>> _later = [];
    private int _laterCount;

    /// <summary>Retains the WAL from a position until this instance is disposed.</summary>
    /// <param name="storage">The database.</param>
    /// <param name="deletions">The deletions, with labels as stored.</param>
    /// <param name="since">The WAL position at which the deletions take effect.</param>
    public BackdatedDeletions(StorageEngine storage, IReadOnlyList<SeriesSelection> deletions, IReadOnlyList<WalPosition> since)
    {
        (_storage, _deletions) = (storage, deletions);
        _feed = since.Count == storage.Log.Ends.Length ? storage.Log.Read(since) : throw new WalGoneException("the shard count has changed");
        _decoder = new WalDecoder(since.Select(_ => new Visitor(this)));
    }

    /// <summary>Reads the WAL up to its durable end; the next call resumes there.</summary>
    /// <exception cref="WalGoneException">The WAL no longer contains the start position, or has too many samples that the deletions cover.</exception>
    public void ReadWal(CancellationToken cancellationToken)
    {
        while (_feed.TryRead() is { } part)
        {
            cancellationToken.ThrowIfCancellationRequested();
            foreach (ShardRecords records in part.Records)
            {
                _decoder.Read(records.Shard, records.Bytes.Span);
            }

            if (_laterCount > MaxLaterSamples)
            {
                throw new WalGoneException($"they cover more than {MaxLaterSamples} samples that were written later");
            }
        }
    }

    /// <summary>Applies one of the deletions. The caller has paused writes, synced the WAL and called <see cref="ReadWal"/>.</summary>
    /// <returns>False, with nothing deleted, if it would need too many tombstones.</returns>
    public async Task<bool> TryApplyAsync(SeriesSelection deletion, CancellationToken cancellationToken)
    {
        List<SeriesSelection> parts = Split(deletion, cancellationToken);
        if (parts.Count > MaxTombstones)
        {
            return false;
        }

        foreach (IGrouping<TimeRange, SeriesSelection> group in parts.GroupBy(part => part.Range))
        {
            await _storage.DeleteLocalAsync([.. group.Select(part => part.Matchers)], group.Key, deletion.Shards, cancellationToken).ConfigureAwait(false);
        }

        return true;
    }

    /// <inheritdoc/>
    public void Dispose() => _feed.Dispose();

    private List<SeriesSelection> Split(SeriesSelection deletion, CancellationToken cancellationToken)
    {
        var window = new TimeRange(long.MaxValue, long.MinValue);
        foreach (long timeNs in _later.Where(series => SeriesSelector.Matches(deletion.Matchers, series.Key.Canonical))
            .SelectMany(series => series.Value).Where(deletion.Range.Contains))
        {
            window = new TimeRange(Math.Min(window.MinTimeNs, timeNs), Math.Max(window.MaxTimeNs, timeNs));
        }

        if (window.IsEmpty)
        {
            return [deletion];
        }

        List<SeriesSelection> parts = SplitBySeries(deletion with { Range = window }, cancellationToken);
        if (deletion.Range.MinTimeNs < window.MinTimeNs)
        {
            parts.Add(deletion with { Range = deletion.Range with { MaxTimeNs = window.MinTimeNs - 1 } });
        }

        if (window.MaxTimeNs < deletion.Range.MaxTimeNs)
        {
            parts.Add(deletion with { Range = deletion.Range with { MinTimeNs = window.MaxTimeNs + 1 } });
        }

        return parts;
    }

    private List<SeriesSelection> SplitBySeries(SeriesSelection window, CancellationToken cancellationToken)
    {
        var names = new HashSet<string>();
        var gaps = new HashSet<(LabelSet Series, TimeRange Range)>();
        using ISeriesCursor cursor = _storage.Stored.Series.Retained.Select(window, cancellationToken);
        while (gaps.Count <= MaxTombstones && cursor.MoveNext())
        {
            var series = LabelSet.FromCanonical(cursor.Labels);
            names.UnionWith(series.Select(label => label.Name));
            List<long> later = _later.GetValueOrDefault(series) ?? [];
            later.Sort();
            foreach (long timeNs in TimesOf(cursor))
            {
                if (~later.BinarySearch(timeNs) is >= 0 and var next)
                {
                    var gap = new TimeRange(next > 0 ? later[next - 1] + 1 : long.MinValue, next < later.Count ? later[next] - 1 : long.MaxValue);
                    gaps.Add((series, gap.Intersect(window.Range)));
                }
            }
        }

        return [.. gaps.Select(gap => new SeriesSelection([.. window.Matchers, .. MatchOnly(gap.Series, names)], gap.Range))];
    }

    // Require absent labels to be empty, or a series with additional labels would match too.
    private static IEnumerable<LabelMatcher> MatchOnly(LabelSet series, HashSet<string> names) =>
        series.Select(label => new LabelMatcher(MatchType.Equal, label.Name, label.Value))
            .Concat(names.Except(series.Select(label => label.Name)).Select(name => new LabelMatcher(MatchType.Equal, name, "")));

    private static List<long> TimesOf(ISeriesCursor cursor)
    {
        var times = new List<long>();
        foreach (Sample sample in cursor.Columns.ReadSamples())
        {
            times.Add(sample.TimestampNs);
        }

        while (cursor.Histograms.MoveNext())
        {
            times.Add(cursor.Histograms.TimestampNs);
        }

        return times;
    }

    private sealed class Visitor(BackdatedDeletions owner) : IWalVisitor
    {
        private readonly Dictionary<uint, (List<long> Times, TimeRange Range)> _covered = [];

        public void OnSeries(TenantId tenant, SequenceNumber sequence, uint slot, ReadOnlySpan<byte> canonicalLabels)
        {
            var series = LabelSet.FromCanonical(canonicalLabels);
            TimeRange[] ranges = [.. owner._deletions.Where(one => SeriesSelector.Matches(one.Matchers, series.Canonical)).Select(one => one.Range)];
            _covered.Remove(slot);
            if (ranges.Length > 0)
            {
                owner._later.TryAdd(series, []);
                _covered[slot] = (owner._later[series], new TimeRange(ranges.Min(range => range.MinTimeNs), ranges.Max(range => range.MaxTimeNs)));
            }
        }

        public void OnSamples(
            TenantId tenant, SequenceNumber sequence, ReadOnlySpan<uint> slots, ReadOnlySpan<long> timestampsNs, ReadOnlySpan<double> values)
        {
            for (int i = 0; i < slots.Length; i++)
            {
                Add(slots[i], timestampsNs[i]);
            }
        }

        public void OnOpaque(TenantId tenant, SequenceNumber sequence, HistogramColumns histograms)
        {
            for (int i = 0; i < histograms.Count; i++)
            {
                Add(histograms.Series[i], histograms.TimestampsNs[i]);
            }
        }

        private void Add(uint slot, long timeNs)
        {
            if (_covered.TryGetValue(slot, out (List<long> Times, TimeRange Range) series) && series.Range.Contains(timeNs))
            {
                series.Times.Add(timeNs);
                owner._laterCount++;
            }
        }
    }
}
