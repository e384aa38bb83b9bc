using System.IO.Hashing;
using System.Runtime.CompilerServices;
using Tsdb.Model.Labels;
using Tsdb.Model.Time;
using Tsdb.Model.Writing;
using Tsdb.Storage.Postings;

namespace Tsdb.Storage.Head.Memtable;

/// <summary>Tells readers that keep a copy of some metrics where a memtable has changed. Safe for concurrent use.</summary>
/// <remarks>
/// Without a watch, a batch costs one check. With one, each sample costs the lookup of a byte, and only those of watched metrics are listed. A change is
/// reported after it is applied, so it is either listed, or was applied before the watch began.
/// </remarks>
/// <param name="limitBytes">Bounds the lists. A watch that is not read loses its samples, and then ends.</param>
internal sealed class WriteWatches(long limitBytes)
{
    private const int PageBits = 12;
    private const uint PageMask = (1u << PageBits) - 1;

    // The tag of a series. Those in between stand for one watch each.
    private const byte Unknown = 0;
    private const byte Unwatched = 1;
    private const byte FirstWatch = 2;
    private const byte AllWatches = byte.MaxValue;

    private readonly Lock _gate = new(); // guards all fields and watches; no other lock is taken inside it
    private readonly Dictionary<ulong, byte> _tagsByMetric = [];
    private volatile WriteWatch[] _watches = [];
    private byte[]?[] _tags = []; // by slot, in pages

    // The barrier keeps this read from overtaking the stores of the change.
    private bool IsWatched
    {
        get
        {
            Interlocked.MemoryBarrier();
            return _watches.Length > 0;
        }
    }

    /// <summary>Identifies the label that names a metric, in stored form.</summary>
    public static ulong HashOf(ReadOnlySpan<byte> name, ReadOnlySpan<byte> value) => XxHash3.HashToUInt64(value, unchecked((long)XxHash3.HashToUInt64(name)));

    /// <summary>Makes a watch list the samples of more metrics, from the first epoch that a reader hides.</summary>
    /// <remarks>An earlier watch of these metrics ends. Its owner has mostly been dropped with the memtable of another shard.</remarks>
    public void Watch(WriteWatch watch, IEnumerable<ulong> metrics, LaterSamples reader)
    {
        lock (_gate)
        {
            if (watch.IsEnded)
            {
                return;
            }

            watch.Metrics.UnionWith(metrics);
            foreach (WriteWatch former in _watches.Where(other => other != watch && other.Metrics.Overlaps(watch.Metrics)))
            {
                former.ForgetBefore(long.MaxValue);
            }

            Replace(_watches.Union([watch]));
            Interlocked.MemoryBarrier();
            reader.CopyHidden(watch);
        }
    }

    /// <summary>Returns the times that each series has gained from one epoch until before another; null if they are no longer listed.</summary>
    public Dictionary<uint, TimeRange>? Between(WriteWatch watch, long firstEpoch, long endEpoch)
    {
        List<WrittenSample>[]? runs;
        lock (_gate)
        {
            runs = watch.RunsBetween(firstEpoch, endEpoch);
        }

        return runs is null ? null : WriteWatch.Unite(runs);
    }

    /// <summary>Returns the state of a watch.</summary>
    public (long FirstEpoch, long? WritingNs) Describe(WriteWatch watch)
    {
        lock (_gate)
        {
            return (watch.FirstEpoch, watch.WritingNs);
        }
    }

    /// <summary>Drops the samples of a watch before an epoch. <see cref="long.MaxValue"/> ends it.</summary>
    public void ForgetBefore(WriteWatch watch, long epoch)
    {
        lock (_gate)
        {
            watch.ForgetBefore(epoch);
            RemoveEnded();
        }
    }

    /// <summary>Reports a batch, before it leaves its epoch.</summary>
    public void OnWritten(long epoch, ShardColumns columns, ILabelIndex series)
    {
        if (!IsWatched)
        {
            return;
        }

        lock (_gate)
        {
            IPairReader labels = series.ReadPairs();
            Report(epoch, columns.Series, columns.TimestampsNs, labels);
            if (columns.Histograms is { } opaque)
            {
                Report(epoch, opaque.Series, opaque.TimestampsNs, labels);
            }

            while (_watches.Sum(watch => (long)watch.Count) * Unsafe.SizeOf<WrittenSample>() > limitBytes)
            {
                _watches.MaxBy(watch => watch.Count)!.Shrink();
            }

            RemoveEnded();
        }
    }

    /// <summary>Ends the watches of some series, of which samples were deleted.</summary>
    public void OnDeleted(ReadOnlySpan<uint> slots, ILabelIndex series)
    {
        if (!IsWatched)
        {
            return;
        }

        lock (_gate)
        {
            IPairReader labels = series.ReadPairs();
            foreach (uint slot in slots)
            {
                foreach (WriteWatch watch in WatchesOf(TagOf(slot, labels)))
                {
                    watch.ForgetBefore(long.MaxValue);
                }
            }

            RemoveEnded();
        }
    }

    private void Report(long epoch, ReadOnlySpan<uint> slots, ReadOnlySpan<long> timesNs, IPairReader labels)
    {
        for (int i = 0; i < slots.Length; i++)
        {
            if (TagOf(slots[i], labels) is not Unwatched and byte tag)
            {
                foreach (WriteWatch watch in WatchesOf(tag))
                {
                    watch.Report(epoch, slots[i], timesNs[i]);
                }
            }
        }
    }

    private ReadOnlySpan<WriteWatch> WatchesOf(byte tag) => tag switch
    {
        Unwatched => [],
        AllWatches => _watches,
        _ => _watches.AsSpan(tag - FirstWatch, 1),
    };

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private byte TagOf(uint slot, IPairReader labels) =>
        slot >> PageBits < _tags.Length && _tags[slot >> PageBits]?[slot & PageMask] is byte tag and not Unknown ? tag : Classify(slot, labels);

    private byte Classify(uint slot, IPairReader labels)
    {
        byte tag = Unwatched;
        foreach (uint pair in labels.PairsOf(slot))
        {
            ReadOnlySpan<byte> name = labels.TextOf(labels.NameOf(pair));
            if (name.EndsWith(LabelNames.MetricNameUtf8) && _tagsByMetric.TryGetValue(HashOf(name, labels.ValueOf(pair)), out byte found))
            {
                tag = tag == Unwatched ? found : AllWatches;
            }
        }

        int page = (int)(slot >> PageBits);
        if (page >= _tags.Length)
        {
            Array.Resize(ref _tags, 2 * (page + 1));
        }

        return (_tags[page] ??= new byte[PageMask + 1])[slot & PageMask] = tag;
    }

    private void RemoveEnded()
    {
        if (Array.Exists(_watches, watch => watch.IsEnded))
        {
            Replace(_watches);
        }
    }

    private void Replace(IEnumerable<WriteWatch> watches)
    {
        _watches = [.. watches.Where(watch => !watch.IsEnded)];
        _tags = [];
        _tagsByMetric.Clear();
        foreach ((int index, WriteWatch watch) in _watches.Index())
        {
            foreach (ulong metric in watch.Metrics)
            {
                _tagsByMetric[metric] = (byte)Math.Min(FirstWatch + index, AllWatches);
            }
        }
    }
}
