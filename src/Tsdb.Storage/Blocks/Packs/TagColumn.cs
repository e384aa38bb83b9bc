using Tsdb.Storage.Blocks.Format;

namespace Tsdb.Storage.Blocks.Packs;

/// <summary>One tag of a pack: its sorted values, and the code of the value in each tag set. Code 0 is the empty value. Safe for concurrent use.</summary>
internal sealed class TagColumn
{
    private readonly Section _section;
    private readonly FixedWidthInts _bounds;
    private readonly int _textOffset;
    private readonly int _textBytes;
    private readonly FixedWidthInts _codes;
    private readonly FixedWidthInts? _byCode; // the tag sets, sorted by code; null if they are

    /// <summary>Wraps the tag at a cursor, and moves it past the tag.</summary>
    public TagColumn(Section section, ref SectionCursor cursor, int tagSetCount)
    {
        _section = section;
        NameUtf8 = cursor.ReadBytes(cursor.ReadCount(cursor.Remaining)).ToArray();
        Name = System.Text.Encoding.UTF8.GetString(NameUtf8);
        ValueCount = cursor.ReadCount(cursor.Remaining);
        _bounds = new FixedWidthInts(section, ref cursor, ValueCount + 1);
        (_textBytes, _textOffset) = (_bounds[ValueCount], cursor.Position);
        cursor.ReadBytes(_textBytes);
        _codes = new FixedWidthInts(section, ref cursor, tagSetCount);
        _byCode = cursor.ReadByte() == 0 ? null : new FixedWidthInts(section, ref cursor, tagSetCount);
    }

    public string Name { get; }

    public byte[] NameUtf8 { get; }

    /// <summary>The number of values, including the empty one.</summary>
    public int ValueCount { get; }

    /// <summary>True if some tag sets lack this tag.</summary>
    public bool IsOptional => CodeOf(TagSetAt(0)) == 0;

    public int CodeOf(int tagSet)
    {
        int code = _codes[tagSet];
        _section.Require(code < ValueCount, _textOffset, "a tag set references a nonexistent value");
        return code;
    }

    public ReadOnlySpan<byte> ValueOf(int code)
    {
        (int start, int end) = (_bounds[code], _bounds[code + 1]);
        _section.Require(start <= end && end <= _textBytes, _textOffset, "a tag's value is out of range");
        return _section.Bytes.Slice(_textOffset + start, end - start);
    }

    /// <summary>Adds the tag sets that have a value, ascending.</summary>
    public void Find(ReadOnlySpan<byte> value, List<int> tagSets)
    {
        (int low, int high) = (0, _codes.Count);
        while (low < high)
        {
            int middle = (low + high) >>> 1;
            (low, high) = ValueOf(CodeOf(TagSetAt(middle))).SequenceCompareTo(value) < 0 ? (middle + 1, high) : (low, middle);
        }

        if (low == _codes.Count || !ValueOf(CodeOf(TagSetAt(low))).SequenceEqual(value))
        {
            return;
        }

        for (int code = CodeOf(TagSetAt(low)); low < _codes.Count && _codes[TagSetAt(low)] == code; low++)
        {
            tagSets.Add(TagSetAt(low));
        }
    }

    private int TagSetAt(int position) => _byCode is { } sorted ? sorted[position] : position;
}
