namespace Tsdb.Storage.Blocks.Writing.Lookup;

/// <summary>A sequence of distinct keys in ascending order; see <see cref="KeyMerge{TSequence}"/>.</summary>
internal interface IKeySequence
{
    /// <summary>The current key, valid until the next move.</summary>
    ReadOnlySpan<byte> Key { get; }

    /// <summary>Advances to the next key; returns false at the end.</summary>
    bool MoveNext();
}
