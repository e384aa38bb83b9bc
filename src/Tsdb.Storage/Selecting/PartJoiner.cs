using System.Buffers;
using System.IO.Hashing;
using System.Runtime.InteropServices;
using Tsdb.Model.Reading;
using Tsdb.Storage.Blocks.Reading;
using Tsdb.Storage.Postings;
using Tsdb.Storage.Rollups;

namespace Tsdb.Storage.Selecting;

/// <summary>Groups the series of several sources by their canonical labels. Not thread-safe.</summary>
/// <remarks>The parts of a series form a linked list. With a single source, nothing is hashed. Hash collisions are resolved by comparing labels.</remarks>
internal sealed class PartJoiner
{
    private const int PartsBetweenChecks = 1 << 10;

    private readonly SourceSnapshot _snapshot;
    private readonly List<SeriesPart> _parts = [];
    private readonly List<int> _heads = [];
    private readonly Dictionary<uint, int> _headByHash = [];
    private ArrayBufferWriter<byte>? _labels; // both buffers are allocated lazily
    private ArrayBufferWriter<byte>? _otherLabels;

    private PartJoiner(SourceSnapshot snapshot) => _snapshot = snapshot;

    /// <summary>Joins the matching series of a snapshot and charges the memory account.</summary>
    /// <remarks>A series belongs to one shard, so no join is needed if all matches are in shards or in a single block.</remarks>
    /// <param name="snapshot">The sources.</param>
    /// <param name="selection">The selection.</param>
    /// <param name="readsSamples">False to leave out the parts in memtables and blocks that have no data in the range.</param>
    /// <param name="cancellationToken">Cancels the operation.</param>
    public static PartJoiner Join(SourceSnapshot snapshot, SeriesSelection selection, bool readsSamples, CancellationToken cancellationToken) =>
        Join(snapshot, selection, readsSamples, numbers: null, cancellationToken);

    /// <summary>Like the other overload. A moderate number of series is joined by their remembered numbers, if there are any.</summary>
    public static PartJoiner Join(
        SourceSnapshot snapshot, SeriesSelection selection, bool readsSamples, SeriesNumbers? numbers, CancellationToken cancellationToken)
    {
        using SeriesPresence? presence = readsSamples ? null : new SeriesPresence(snapshot, selection, cancellationToken);
        Action poll = () =>
        {
            cancellationToken.ThrowIfCancellationRequested();
            selection.GiveWay?.Invoke(cancellationToken);
        };
        var matches = new PostingBuffer[snapshot.SourceCount];
        int shards = snapshot.Series.Length;
        int blocksWithMatches = 0;
        long parts = 0;
        bool headMatches = false;
        for (int source = 0; source < matches.Length; source++)
        {
            cancellationToken.ThrowIfCancellationRequested();
            matches[source] = new PostingBuffer();
            if (source < shards && !snapshot.MayHoldSamples(source, selection.Range))
            {
                continue; // idle series linger in the head, but have no samples in range
            }

            ILabelIndex index = snapshot.IndexOf(source);
            SeriesSelector.Select(
                index, index is RollupIndex ? [.. selection.Matchers, RollupLabel.First] : selection.Matchers, matches[source], cancellationToken);
            if (snapshot.Rollups.Count == 0) // readers of rollups look beyond the range
            {
                LifetimeFilter.Apply(snapshot, source, selection.Range, matches[source], poll);
            }

            ShardFilter.Apply(index, selection.Shards, matches[source], cancellationToken);
            if (source < snapshot.FirstRollup)
            {
                presence?.Filter(source, matches[source]);
            }

            if (matches[source].Count > 0)
            {
                parts += matches[source].Count;
                numbers = matches[source].Count > SeriesNumbers.MaxSeries || parts > SeriesNumbers.MaxParts ? null : numbers;
                headMatches |= source < shards;
                blocksWithMatches += source < shards ? 0 : 1;
            }
        }

        bool distinct = blocksWithMatches == 0 || (blocksWithMatches == 1 && !headMatches);
        var joiner = new PartJoiner(snapshot) { HeldBytes = BytesOf(parts, distinct) };
        selection.Memory?.Take(joiner.HeldBytes);
        joiner._parts.Capacity = checked((int)parts);
        joiner._heads.Capacity = distinct ? (int)parts : 0;
        for (int source = 0; source < matches.Length; source++)
        {
            joiner.Add(source, matches[source].Items, distinct, numbers, poll);
        }

        bool hasPacked = matches.Index().Any(match => match.Item.Items is [.., uint last] && joiner.IsPacked(match.Index, last));
        if (hasPacked && !distinct)
        {
            joiner.SortByPacks();
        }

        return joiner;
    }

    /// <summary>The bytes charged to the memory account.</summary>
    public long HeldBytes { get; init; }

    /// <summary>The index of each distinct series' first part.</summary>
    public ReadOnlySpan<int> Heads => CollectionsMarshal.AsSpan(_heads);

    /// <summary>Estimates the memory needed to join a number of parts, in bytes.</summary>
    /// <param name="parts">The number of parts in all sources.</param>
    /// <param name="alone">True if no join, and thus no hash table, is needed.</param>
    private static long BytesOf(long parts, bool alone) => parts * (alone ? 36 : 84); // lists, posting buffers and the dictionary, with spare capacity

    /// <summary>The part at an index.</summary>
    public SeriesPart this[int index] => _parts[index];

    /// <summary>Adds the matching series of one source; sources come in ascending order.</summary>
    /// <param name="source">The source's number.</param>
    /// <param name="series">Its matching series.</param>
    /// <param name="alone">True when no other source has matching series, so that nothing needs to be joined.</param>
    /// <param name="numbers">Identifies the series; null to compare their labels.</param>
    /// <param name="poll">Cancels or pauses the operation.</param>
    private void Add(int source, ReadOnlySpan<uint> series, bool alone, SeriesNumbers? numbers, Action poll)
    {
        ILabelIndex labels = _snapshot.IndexOf(source);
        int[] known = alone || numbers is null || series.IsEmpty ? [] : numbers.KnownIn(labels);
        RowCache? hashes = labels is Block block && LifetimeFilter.IsLong(block.Meta.Range) ? block.LabelHashes : null;
        foreach (uint number in series)
        {
            int index = _parts.Count;
            if (index % PartsBetweenChecks == 0)
            {
                poll();
            }

            _parts.Add(new SeriesPart(source, number, -1));
            if (alone || !(numbers is null ? TryJoin(index, hashes) : TryJoin(index, numbers.Of(labels, known, number, _labels ??= new(512)))))
            {
                _heads.Add(index);
            }
        }
    }

    /// <summary>Finds a series' rows in the rollup blocks of one resolution, oldest writes first.</summary>
    /// <param name="position">The series' position in the result.</param>
    /// <param name="resolutionNs">The resolution.</param>
    /// <param name="into">Cleared, then receives the rows.</param>
    public void FindRollups(int position, long resolutionNs, List<RollupRows> into)
    {
        into.Clear();
        for (int index = _heads[position]; index >= 0; index = _parts[index].Next)
        {
            int rollup = _parts[index].Source - _snapshot.FirstRollup;
            if (rollup >= 0 && _snapshot.Rollups[rollup].Meta.RollupNs == resolutionNs)
            {
                into.Add(_snapshot.RowsOf(_parts[index].Source, _parts[index].Series));
            }
        }

        into.Sort(static (left, right) => left.Block.Meta.MaxSequence.CompareTo(right.Block.Meta.MaxSequence));
    }

    private bool IsPacked(int source, uint series) => _snapshot.IndexOf(source) is Block block && series >= block.SeriesLimit;

    // A packed series is cheap only after its neighbor, which has decoded their frame. The head has its series in the order of their arrival.
    private void SortByPacks()
    {
        int[] keys = new int[_heads.Count];
        for (int position = 0; position < keys.Length; position++)
        {
            int firstPacked = int.MaxValue;
            for (int index = _heads[position]; index >= 0; index = _parts[index].Next)
            {
                firstPacked = IsPacked(_parts[index].Source, _parts[index].Series) ? Math.Min(firstPacked, index) : firstPacked;
            }

            keys[position] = firstPacked == int.MaxValue ? _heads[position] : firstPacked;
        }

        keys.AsSpan().Sort(CollectionsMarshal.AsSpan(_heads));
    }

    // With a remembered hash, the labels of a series that no other source has are not read.
    private bool TryJoin(int index, RowCache? hashes)
    {
        SeriesPart part = _parts[index];
        ReadOnlySpan<byte> labels = default;
        uint hash = hashes?[part.Series] ?? 0;
        if (hash == 0)
        {
            labels = LabelsOf(part, _labels ??= new(512));
            hash = (uint)XxHash3.HashToUInt64(labels);
            hashes?[part.Series] = hash;
        }

        while (!_headByHash.TryAdd(hash, index))
        {
            int head = _headByHash[hash];
            labels = labels.IsEmpty ? LabelsOf(part, _labels ??= new(512)) : labels;
            if (LabelsOf(_parts[head], _otherLabels ??= new(512)).SequenceEqual(labels))
            {
                Link(index, head);
                return true;
            }

            hash++; // hash collision: probe the next key
        }

        return false;
    }

    private bool TryJoin(int index, int seriesNumber)
    {
        ref int head = ref CollectionsMarshal.GetValueRefOrAddDefault(_headByHash, (uint)seriesNumber, out bool exists);
        if (exists)
        {
            Link(index, head);
        }
        else
        {
            head = index;
        }

        return exists;
    }

    // Inserts after the head. List order is irrelevant, because readers order by rank.
    private void Link(int index, int head)
    {
        _parts[index] = _parts[index] with { Next = _parts[head].Next };
        _parts[head] = _parts[head] with { Next = index };
    }

    private ReadOnlySpan<byte> LabelsOf(SeriesPart part, ArrayBufferWriter<byte> buffer)
    {
        buffer.ResetWrittenCount();
        _snapshot.IndexOf(part.Source).CopyLabels(part.Series, buffer);
        return buffer.WrittenSpan;
    }
}
