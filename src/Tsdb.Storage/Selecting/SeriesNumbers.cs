using System.Buffers;
using System.Runtime.CompilerServices;
using Tsdb.Storage.Blocks.Reading;
using Tsdb.Storage.Postings;
using Tsdb.Storage.Records;

namespace Tsdb.Storage.Selecting;

/// <summary>
/// Numbers series by their labels and remembers the number of each row of a block, so that a long history is joined without reading labels. Safe for
/// concurrent use.
/// </summary>
/// <remarks>A number never changes. The owner replaces the whole instance once it <see cref="IsFull"/>.</remarks>
internal sealed class SeriesNumbers
{
    /// <summary>The most parts that one join may number, which bounds the memory beyond the limit.</summary>
    public const int MaxParts = 1 << 18;

    /// <summary>The most series that one source of such a join may have.</summary>
    public const int MaxSeries = 1 << 14;

    private const long LimitBytes = 16 << 20;
    private const int BytesPerSeries = 64; // in addition to its labels
    private const int MaxRows = 1 << 17;

    private readonly Lock _gate = new();
    private readonly Dictionary<byte[], int> _byLabels = new(BytesComparer.Instance); // guarded by _gate
    private readonly ConditionalWeakTable<Block, int[]> _byRow = []; // 0 until known; racing writers store the same number
    private long _usedBytes;

    public bool IsFull => Volatile.Read(ref _usedBytes) > LimitBytes;

    /// <summary>Returns the known numbers of a source's series, for <see cref="Of"/>; empty if they are not remembered.</summary>
    public int[] KnownIn(ILabelIndex index)
    {
        if (index is not Block { SeriesCount: <= MaxRows } block)
        {
            return [];
        }

        if (!_byRow.TryGetValue(block, out int[]? known))
        {
            Interlocked.Add(ref _usedBytes, block.SeriesCount * sizeof(int));
            _byRow.AddOrUpdate(block, known = new int[block.SeriesCount]);
        }

        return known;
    }

    /// <summary>Returns the number of a series.</summary>
    /// <param name="index">Its source.</param>
    /// <param name="known">The result of <see cref="KnownIn"/> for the source.</param>
    /// <param name="series">Its number in the source.</param>
    /// <param name="scratch">Overwritten.</param>
    public int Of(ILabelIndex index, int[] known, uint series, ArrayBufferWriter<byte> scratch) =>
        known.Length == 0 ? Find(index, series, scratch) : known[series] != 0 ? known[series] : known[series] = Find(index, series, scratch);

    private int Find(ILabelIndex index, uint series, ArrayBufferWriter<byte> labels)
    {
        labels.ResetWrittenCount();
        index.CopyLabels(series, labels);
        lock (_gate)
        {
            if (!_byLabels.GetAlternateLookup<ReadOnlySpan<byte>>().TryGetValue(labels.WrittenSpan, out int number))
            {
                _byLabels.Add(labels.WrittenSpan.ToArray(), number = _byLabels.Count + 1);
                Interlocked.Add(ref _usedBytes, labels.WrittenCount + BytesPerSeries);
            }

            return number;
        }
    }
}
