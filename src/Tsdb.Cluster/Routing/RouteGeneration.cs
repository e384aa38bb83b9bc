using System.Buffers;
using System.Collections.Concurrent;
using Tsdb.Codecs.Bits;
using Tsdb.Model.Collections;
using Tsdb.Model.Labels;
using Tsdb.Model.Writing;
using Tsdb.Storage.Head.Series;

namespace Tsdb.Cluster.Routing;

/// <summary>The labels and routes of consecutively numbered series, as compact as in the head, but without posting lists.</summary>
/// <remarks>
/// A node routes more series than it stores, so labels are kept in two parts: the first label, which is usually the metric name, and the rest, which the
/// fields of one line share. One thread at a time may add; all other members are safe for concurrent use.
/// </remarks>
internal sealed class RouteGeneration
{
    private readonly uint _first;
    private readonly SeriesLabels _firsts; // by the number of the label's pair
    private readonly SeriesLabels _rests;
    private readonly LabelSetEncoder _encoder;
    private readonly HashIndex _index = new();
    private readonly PagedArray<ulong> _routes = new();
    private readonly PagedArray<(uint First, uint Others)> _labels = new();
    private readonly ConcurrentDictionary<uint, uint> _colocated = []; // the series of copies, by those of their floats
    private readonly ConcurrentDictionary<uint, SeriesPriority> _priorities = []; // without the ordinary ones
    private uint _count;
    private uint _restCount;

    /// <summary>Creates an empty generation.</summary>
    /// <param name="first">The number of its first series. Numbers wrap around.</param>
    public RouteGeneration(uint first)
    {
        (var symbols, var pairs) = (new SeriesSymbols(), new LabelPairTable());
        (_first, _firsts, _rests, _encoder) = (first, new(symbols, pairs), new(symbols, pairs), new(symbols, pairs));
    }

    public uint Count => Volatile.Read(ref _count);

    /// <summary>The number of the next series.</summary>
    public uint Next => unchecked(_first + Count);

    public Route this[uint series]
    {
        get => new(Volatile.Read(ref _routes[IndexOf(series)]));
        set => Volatile.Write(ref _routes[IndexOf(series)], value.Bits);
    }

    public bool Contains(uint series) => IndexOf(series) < Count;

    public SeriesPriority PriorityOf(uint series) => _priorities.TryGetValue(series, out SeriesPriority priority) ? priority : SeriesPriority.Ordinary;

    /// <summary>Records the priority that is sent with the labels of a series.</summary>
    public void SetPriority(uint series, SeriesPriority priority)
    {
        if (PriorityOf(series) != priority)
        {
            _priorities[series] = priority;
        }
    }

    /// <summary>Finds a series by its labels and their <see cref="SeriesTable.HashOf"/>.</summary>
    public bool TryFind(ReadOnlySpan<byte> labels, uint hash, out uint series)
    {
        HashIndex.Candidates candidates = _index.Find(hash);
        while (candidates.TryNext(out uint index))
        {
            ReadOnlySpan<byte> rest = labels;
            CanonicalLabels.TakeFirst(ref rest);
            if (_firsts.Matches(_labels[index].First, labels[..^rest.Length]) && _rests.Matches(_labels[index].Others, rest))
            {
                series = unchecked(_first + index);
                return true;
            }
        }

        series = 0;
        return false;
    }

    /// <summary>Adds a series with at least one label that <see cref="TryFind"/> did not find, and returns its number.</summary>
    public uint Add(ReadOnlySpan<byte> labels, uint hash, Route route)
    {
        uint index = _count;
        _labels.Add(index) = Store(_encoder.Encode(labels));
        _routes.Add(index) = route.Bits;
        Volatile.Write(ref _count, index + 1);
        _index.Add(hash, index);
        return unchecked(_first + index);
    }

    public void CopyLabels(uint series, IBufferWriter<byte> labels)
    {
        (uint first, uint rest) = _labels[IndexOf(series)];
        _firsts.Copy(first, labels);
        _rests.Copy(rest, labels);
    }

    /// <summary>Returns the series of a float's colocated copy, in the current generation of a table.</summary>
    public uint ColocatedCopyOf(uint series, RouteTable table)
    {
        if (_colocated.TryGetValue(series, out uint copy) && table.IsCurrent(copy))
        {
            return copy;
        }

        var labels = new ArrayBufferWriter<byte>();
        CopyLabels(series, labels);
        return _colocated[series] = table.Resolve(WideIntegers.ColocatedWith(labels.WrittenSpan));
    }

    private (uint First, uint Others) Store(ReadOnlySpan<byte> pairs)
    {
        int length = 0;
        Varint.TryReadUInt32(pairs, ref length, out uint first);
        if (!_firsts.Contains(first))
        {
            _firsts.Add(first, pairs[..length]);
        }

        if (_restCount == 0 || !_rests.PairsOf(_restCount - 1).SequenceEqual(pairs[length..]))
        {
            _rests.Add(_restCount++, pairs[length..]);
        }

        return (first, _restCount - 1);
    }

    private uint IndexOf(uint series) => unchecked(series - _first);
}
