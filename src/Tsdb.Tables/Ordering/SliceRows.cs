using System.Runtime.InteropServices;
using Tsdb.Tables.Batches;
using Tsdb.Tables.Scanning;

namespace Tsdb.Tables.Ordering;

/// <summary>The rows of one slice, which arrive by series and leave by group and time. Reusable; not thread-safe.</summary>
/// <param name="fieldCount">The number of fields.</param>
/// <param name="tags">The tags to return as columns, after the fields.</param>
/// <param name="memory">Owns the buffers.</param>
internal sealed class SliceRows(int fieldCount, IReadOnlyList<string> tags, BatchMemory memory)
{
    private const int OrderBytesPerRow = 3 * sizeof(int);
    private const int PieceBytes = 32;

    private readonly BatchBuffer _rows = new(fieldCount, memory);
    private readonly BatchBuffer _tags = new(tags.Count, memory); // a row for each series of the sorted group
    private readonly BatchBuffer _gathered = new(fieldCount, memory);
    private readonly BatchBuffer _gatheredTags = new(tags.Count, memory);
    private readonly Dictionary<Group, List<Piece>> _groups = [];
    private readonly HashSet<SourceSeries> _series = [];
    private int[] _order = [];
    private int[] _spare = [];
    private int[] _seriesOfRow = [];

    public int Count => _rows.Count;

    public IEnumerable<Group> Groups => _groups.Keys;

    public void Clear()
    {
        _rows.Clear();
        _groups.Clear();
        _series.Clear();
    }

    public void Add(Group group, in SeriesRows rows, Allowance allowance)
    {
        List<Piece> pieces = CollectionsMarshal.GetValueRefOrAddDefault(_groups, group, out _) ??= [];
        if (pieces is [.., var last] && last.Series == rows.Series && last.End == Count)
        {
            pieces[^1] = last with { End = Count + rows.Rows.Count };
        }
        else
        {
            pieces.Add(new Piece(rows.Series, Count, Count + rows.Rows.Count));
            allowance.AddSeries(_series.Add(rows.Series) ? OrderBytesPerRow + (sizeof(long) * (fieldCount + 1L)) : 0);
            allowance.Take(PieceBytes);
        }

        allowance.Take(_rows.Append(rows.Rows) + ((long)OrderBytesPerRow * rows.Rows.Count));
    }

    /// <summary>Returns the rows of a group by time, and then by series, valid until the next call.</summary>
    public ReadOnlyMemory<int> Sort(Group group, bool isDescending)
    {
        List<Piece> pieces = _groups[group];
        pieces.Sort((a, b) => SourceSeries.Compare(a.Series, b.Series) is not 0 and int order ? order : a.Start - b.Start);
        Span<int> rows = memory.Reserve(ref _order, pieces.Sum(piece => piece.End - piece.Start));
        int count = 0;
        foreach (Piece piece in pieces)
        {
            for (int row = piece.Start; row < piece.End; row++)
            {
                rows[count++] = row;
            }
        }

        TimeOrder.Sort(rows, _rows.Times.Span, memory.Reserve(ref _spare, count));
        if (isDescending)
        {
            rows.Reverse();
        }

        if (tags.Count > 0)
        {
            ListTags(pieces);
        }

        return _order.AsMemory(0, count);
    }

    /// <summary>Returns some rows of the group that was sorted last.</summary>
    public Batch Gather(ReadOnlySpan<int> rows)
    {
        Batch fields = _gathered.Gather(_rows.Rows, rows);
        if (tags.Count == 0)
        {
            return fields;
        }

        Span<int> series = _spare.AsSpan(0, rows.Length);
        ColumnBuffer.Gather(_seriesOfRow, rows, series);
        return fields with { Columns = [.. fields.Columns, .. _gatheredTags.Gather(_tags.Rows, series).Columns] };
    }

    private void ListTags(List<Piece> pieces)
    {
        _tags.Clear();
        Span<int> seriesOfRow = memory.Reserve(ref _seriesOfRow, Count);
        SourceSeries? previous = null;
        foreach ((SourceSeries series, int start, int end) in pieces)
        {
            if (series != previous)
            {
                _tags.AddRow(timeNs: 0);
                for (int i = 0; i < tags.Count; i++)
                {
                    _tags[i].Add(series.TagColumn(tags[i]));
                }
            }

            seriesOfRow[start..end].Fill(_tags.Count - 1);
            previous = series;
        }
    }

    private readonly record struct Piece(SourceSeries Series, int Start, int End);
}
