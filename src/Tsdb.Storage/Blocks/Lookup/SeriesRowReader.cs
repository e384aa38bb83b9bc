using Tsdb.Model.Labels;
using Tsdb.Storage.Blocks.Format;

namespace Tsdb.Storage.Blocks.Lookup;

/// <summary>
/// Reads the labels of series by row; ascending rows are cheapest, as pairs and text shared with the row before are kept. Used by one
/// thread at a time.
/// </summary>
internal sealed class SeriesRowReader(SeriesRows rows, LabelsSection labels, SymbolsSection symbols)
{
    private readonly SymbolReader _values = new(symbols);
    private readonly PairTextCache _texts = new();
    private uint[] _pairs = new uint[16];
    private int[] _textEnds = new int[16];
    private byte[] _text = new byte[256];
    private int _pairCount;
    private int _textCount; // leading labels whose text is in _text
    private int _position; // the offset of the next row
    private int _row = -1;
    private byte[][]? _names; // the most recently requested names
    private (uint First, uint End)[] _pairsOfNames = []; // empty range if the block lacks the name

    /// <summary>The canonical labels of a row below the count, valid until the next call.</summary>
    public ReadOnlySpan<byte> Read(int row)
    {
        MoveTo(row);
        for (; _textCount < _pairCount; _textCount++)
        {
            _textEnds[_textCount] = WriteText(_pairs[_textCount], _textCount == 0 ? 0 : _textEnds[_textCount - 1]);
        }

        return _text.AsSpan(0, _pairCount == 0 ? 0 : _textEnds[_pairCount - 1]);
    }

    /// <summary>Returns only the labels with the given names, which must be sorted.</summary>
    public ReadOnlySpan<byte> Read(int row, byte[][] names)
    {
        if (names != _names)
        {
            (_names, _pairsOfNames) = (names, PairsOf(names));
        }

        MoveTo(row);
        _textCount = 0;
        ReadOnlySpan<uint> pairs = _pairs.AsSpan(0, _pairCount);
        int length = 0, next = 0;
        foreach ((uint first, uint end) in _pairsOfNames)
        {
            while (next < pairs.Length && pairs[next] < first)
            {
                next++;
            }

            if (next < pairs.Length && pairs[next] < end)
            {
                length = WriteText(pairs[next], length);
            }
        }

        return _text.AsSpan(0, length);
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
        bool canResume = _row >= 0 && _row < row && _row / rows.CheckpointInterval == checkpoint;
        SectionCursor cursor = canResume ? rows.CursorAt(_position) : rows.CursorAtCheckpoint(checkpoint);
        int next = canResume ? _row + 1 : checkpoint * rows.CheckpointInterval;
        _row = -1; // invalid until fully read, in case corruption interrupts the read
        if (!canResume)
        {
            _pairCount = 0;
            _textCount = 0;
        }

        for (; next <= row; next++)
        {
            ReadRow(ref cursor);
        }

        _row = row;
        _position = cursor.Position;
    }

    private void ReadRow(ref SectionCursor cursor)
    {
        int shared = cursor.ReadCount(_pairCount);
        int count = shared + cursor.ReadCount(cursor.Remaining);
        if (count > _pairs.Length)
        {
            Array.Resize(ref _pairs, Math.Max(count, _pairs.Length * 2));
            Array.Resize(ref _textEnds, _pairs.Length);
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
        _textCount = Math.Min(_textCount, shared);
    }

    // Returns the end offset of the text.
    private int WriteText(uint pair, int start)
    {
        ReadOnlySpan<byte> known = _texts.Find(pair);
        if (!known.IsEmpty)
        {
            known.CopyTo(Reserve(start, known.Length));
            return start + known.Length;
        }

        ReadOnlySpan<byte> name = labels.NameAt(labels.NameOf(pair));
        ReadOnlySpan<byte> value = _values.Read(labels.ValueSymbolOf(pair));
        Span<byte> text = Reserve(start, name.Length + value.Length + 2);
        name.CopyTo(text);
        text[name.Length] = CanonicalLabels.Terminator;
        value.CopyTo(text[(name.Length + 1)..]);
        text[^1] = CanonicalLabels.Terminator;
        _texts.Add(pair, text);
        return start + text.Length;
    }

    private Span<byte> Reserve(int start, int length)
    {
        int end = start + length;
        if (end > _text.Length)
        {
            Array.Resize(ref _text, Math.Max(end, _text.Length * 2));
        }

        return _text.AsSpan(start, length);
    }
}
