using Tsdb.Storage.Blocks.Writing.Files;

namespace Tsdb.Storage.Blocks.Writing.Lookup;

/// <summary>The ascending strings in a range of a scratch file, and the symbol id assigned to each. Not thread-safe.</summary>
/// <param name="part">The range, starting at a restart point.</param>
internal sealed class TextSequence(ScratchReader part) : IKeySequence
{
    private readonly SortedTextReader _texts = new(part);

    /// <inheritdoc/>
    public ReadOnlySpan<byte> Key => _texts.Current;

    /// <summary>The symbols of the texts so far.</summary>
    public AscendingNumbers Symbols { get; } = new();

    /// <inheritdoc/>
    public bool MoveNext()
    {
        if (part.Remaining == 0)
        {
            return false;
        }

        _texts.Read();
        return true;
    }
}
