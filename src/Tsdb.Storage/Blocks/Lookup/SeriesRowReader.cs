using System.Runtime.CompilerServices;
using Tsdb.Storage.Blocks.Format;
using Tsdb.Storage.Postings;

namespace Tsdb.Storage.Blocks.Lookup;

/// <summary>
/// Reads the labels of series by row; ascending rows are cheapest, as pairs and text shared with the row before are kept. Used by one
/// thread at a time.
/// </summary>
internal sealed class SeriesRowReader(SeriesRows rows, LabelsSection labels, SymbolsSection symbols)
{
    private readonly SymbolReader _values = new(symbols);
    private readonly PairTextCache _texts = new();
    private readonly IncrementalLabels _labels = new();
    private uint[] _pairs = new uint[16];
    private int _pairCount;
    private int _position; // the offset of the next row
    private int _row = -1;
    private byte[][]? _names; // the most recently requested names
    private (uint First, uint End)[] _pairsOfNames = []; // empty range if the block lacks the name

    /// <summary>The canonical labels of a row below the count, valid until the next call.</summary>
    public ReadOnlySpan<byte> Read(int row)
    {
        _labels.Begin();
        foreach (uint pair in ReadPairs(row))
        {
            if (!_labels.TryKeep(pair))
            {
                AddText(pair);
            }
        }

        return _labels.Text;
    }

    /// <summary>Returns only the labels with the given names, which must be sorted.</summary>
    public ReadOnlySpan<byte> Read(int row, byte[][] names)
    {
        if (names != _names)
        {
            (_names, _pairsOfNames) = (names, PairsOf(names));
        }

        ReadOnlySpan<uint> pairs = ReadPairs(row);
        _labels.Begin();
        int next = 0;
        foreach ((uint first, uint end) in _pairsOfNames)
        {
            while (next < pairs.Length && pairs[next] < first)
            {
                next++;
            }

            if (next < pairs.Length && pairs[next] < end && !_labels.TryKeep(pairs[next]))
            {
                AddText(pairs[next]);
            }
        }

        return _labels.Text;
    }

    /// <summary>The ascending pairs of a row below the count, valid until the next call.</summary>
    public ReadOnlySpan<uint> ReadPairs(int row)
    {
        MoveTo(row);
        return _pairs.AsSpan(0, _pairCount);
    }

    private (uint First, uint End)[] PairsOf(byte[][] names) =>
        Array.ConvertAll(names, name => labels.FindName(name) is >= 0 and var found ? (labels.FirstPairOf(found), labels.EndPairOf(found)) : (0u, 0u));

    private void MoveTo(int row)
    {
        if (row == _row)
        {
            return;
        }

        int checkpoint = row / rows.CheckpointInterval;
        bool canResume = _row < row && _row >= checkpoint * rows.CheckpointInterval;
        SectionCursor cursor = canResume ? rows.CursorAt(_position) : rows.CursorAtCheckpoint(checkpoint);
        int next = canResume ? _row + 1 : checkpoint * rows.CheckpointInterval;
        _row = -1; // invalid until fully read, in case corruption interrupts the read
        if (!canResume)
        {
            _pairCount = 0;
        }

        for (; next <= row; next++)
        {
            ReadRow(ref cursor);
        }

        _row = row;
        _position = cursor.Position;
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private void ReadRow(ref SectionCursor cursor)
    {
        int shared = cursor.ReadCount(_pairCount);
        int count = shared + cursor.ReadCount(cursor.Remaining);
        if (count > _pairs.Length)
        {
            Array.Resize(ref _pairs, Math.Max(count, _pairs.Length * 2));
        }

        Span<uint> pairs = _pairs.AsSpan(0, count);
        (int known, long pairLimit) = (_pairCount, labels.PairCount);
        long before = shared == 0 ? -1L : pairs[shared - 1];
        for (int i = shared; i < pairs.Length; i++)
        {
            long pair = cursor.ReadZigZag() + (i < known ? pairs[i] : 0);
            cursor.Require(pair > before && pair < pairLimit, "a series has a label that is out of order or out of range");
            pairs[i] = (uint)pair;
            before = pair;
        }

        _pairCount = count;
    }

    private void AddText(uint pair)
    {
        if (_texts.Find(pair) is { IsEmpty: false } known)
        {
            _labels.Add(pair, known);
        }
        else
        {
            _texts.Add(pair, _labels.Add(pair, labels.NameAt(labels.NameOf(pair)), _values.Read(labels.ValueSymbolOf(pair))));
        }
    }
}
