using System.Collections.Concurrent;
using System.Runtime.CompilerServices;
using Tsdb.Model.Samples;
using Tsdb.Storage.Blocks.Format;

namespace Tsdb.Storage.Blocks.Columns;

/// <summary>Seeks by time in the long rows of a chunk index, whose entries can only be read in sequence. Safe for concurrent use.</summary>
/// <remarks>The first seek in a row reads all its entries and marks every 32nd. The marks take about 1 byte per chunk, and are released when idle.</remarks>
/// <param name="file">The index file.</param>
internal sealed class RowMarks(BlockFile file)
{
    /// <summary>A row with at most this many chunks is read from its start.</summary>
    public const int ShortRow = 2 * Interval;

    private const int Interval = 32;

    private volatile ConcurrentDictionary<uint, Mark[]>? _rows; // created lazily; a race only loses marks
    private volatile bool _isUsed;

    /// <summary>The memory of the marks.</summary>
    public long MemoryBytes => _rows?.Sum(row => (long)row.Value.Length * Unsafe.SizeOf<Mark>()) ?? 0;

    /// <summary>Releases the marks if none was used since the last call.</summary>
    public void ReleaseIdle()
    {
        _rows = _isUsed ? _rows : null;
        _isUsed = false;
    }

    /// <summary>Skips entries that come before all chunks of a kind that end at or after a time. Opaque chunks precede those of floats.</summary>
    /// <param name="row">The series.</param>
    /// <param name="entries">Its reader, at the first entry.</param>
    /// <param name="kind">The kind.</param>
    /// <param name="timeNs">The time.</param>
    /// <param name="hasOpaque">True if the row has opaque chunks.</param>
    public ChunkEntryReader Seek(uint row, ChunkEntryReader entries, SampleKind kind, long timeNs, out bool hasOpaque)
    {
        ChunkEntryReader rest = entries;
        rest.TryRead(out ChunkEntry first, withStatistics: false);
        hasOpaque = first.Kind == SampleKind.Histogram;
        if (first.Kind == kind ? first.Column.MaxTimeNs >= timeNs : !hasOpaque)
        {
            return entries;
        }

        Mark[] marks = MarksOf(row, entries);
        int low = 0;
        for (int high = marks.Length - 1; low < high;)
        {
            int middle = (low + high + 1) >> 1;
            bool isBefore = marks[middle].Kind == kind ? marks[middle].MinTimeNs <= timeNs : kind == SampleKind.Float;
            (low, high) = isBefore ? (middle, high) : (low, middle - 1);
        }

        return entries.At(marks[low].Place);
    }

    private Mark[] MarksOf(uint row, ChunkEntryReader entries)
    {
        _isUsed = true;
        ConcurrentDictionary<uint, Mark[]> rows = _rows ??= new ConcurrentDictionary<uint, Mark[]>();
        if (rows.TryGetValue(row, out Mark[]? marks))
        {
            return marks;
        }

        marks = new Mark[(entries.Left + Interval - 1) / Interval];
        for (int i = 0; entries.Left > 0; i++)
        {
            EntryPlace place = entries.Place;
            entries.TryRead(out ChunkEntry entry, withStatistics: false);
            if (i % Interval == 0)
            {
                marks[i / Interval] = new Mark(entry.Column.MinTimeNs, place, entry.Kind);
            }
        }

        file.Confirm();
        return rows[row] = marks;
    }

    private readonly record struct Mark(long MinTimeNs, EntryPlace Place, SampleKind Kind);
}
