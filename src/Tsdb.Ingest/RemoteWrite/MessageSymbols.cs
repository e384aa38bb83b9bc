using Tsdb.Model.Labels;

namespace Tsdb.Ingest.RemoteWrite;

/// <summary>The symbol table of a 2.0 message, as ranges within it. Not thread-safe; reused across requests.</summary>
internal sealed class MessageSymbols
{
    private SymbolRange[] _ranges = new SymbolRange[256];

    /// <summary>How many symbols there are.</summary>
    public int Count { get; private set; }

    public void Clear() => Count = 0;

    /// <summary>Adds a symbol.</summary>
    /// <param name="message">The message.</param>
    /// <param name="start">Where the symbol begins in it.</param>
    /// <param name="length">The symbol's length.</param>
    public void Add(ReadOnlySpan<byte> message, int start, int length)
    {
        if (Count == _ranges.Length)
        {
            Array.Resize(ref _ranges, Count * 2);
        }

        // Checked once for all series that use it.
        bool isValid = CanonicalLabels.IsValidText(message.Slice(start, length));
        _ranges[Count++] = new SymbolRange(start, isValid ? length : ~length);
    }

    /// <summary>Whether a symbol, which must exist, is valid UTF-8.</summary>
    public bool IsValid(uint index) => _ranges[index].Length >= 0;

    /// <summary>The bytes of a symbol, which must exist.</summary>
    public ReadOnlySpan<byte> TextOf(ReadOnlySpan<byte> message, uint index)
    {
        SymbolRange range = _ranges[index];
        return message.Slice(range.Start, range.Length >= 0 ? range.Length : ~range.Length);
    }

    // The length's complement when the bytes are not UTF-8.
    private readonly record struct SymbolRange(int Start, int Length);
}
