using Tsdb.Storage.Blocks.Packs;
using Tsdb.Storage.Blocks.Writing.Lookup;

namespace Tsdb.Storage.Packing;

/// <summary>The non-empty values of one tag in an input of a <see cref="PackJob"/>, ascending, and their codes in the new pack. Not thread-safe.</summary>
/// <param name="tag">Null if the input lacks the tag.</param>
internal sealed class TagValues(TagColumn? tag) : IKeySequence
{
    private readonly int[] _newCodes = new int[tag?.ValueCount ?? 0];
    private int _code;

    /// <inheritdoc/>
    public ReadOnlySpan<byte> Key => tag!.ValueOf(_code);

    /// <inheritdoc/>
    public bool MoveNext() => ++_code < _newCodes.Length;

    /// <summary>Sets the new code of the current value.</summary>
    public void MapTo(int newCode) => _newCodes[_code] = newCode;

    /// <summary>Returns the new code of the value in one of the input's tag sets.</summary>
    public int NewCodeOf(int tagSet) => tag is null ? 0 : _newCodes[tag.CodeOf(tagSet)];
}
