namespace Tsdb.Storage.Postings;

/// <summary>A dense posting list as one bit per series number, for lookups in constant time. Immutable.</summary>
internal sealed class PostingBitmap
{
    private readonly uint _first;
    private readonly ulong[] _words;

    private PostingBitmap(ReadOnlySpan<uint> series)
    {
        _first = series[0];
        _words = new ulong[((series[^1] - _first) / 64) + 1];
        foreach (uint number in series)
        {
            _words[(number - _first) / 64] |= 1UL << (int)((number - _first) % 64);
        }
    }

    /// <summary>Returns the bitmap of an ascending list, or null if it would be larger than the list.</summary>
    public static PostingBitmap? Of(ReadOnlySpan<uint> series) => !series.IsEmpty && (series[^1] - series[0]) / 32 < series.Length ? new(series) : null;

    /// <summary>Adds those of some numbers that are in the list.</summary>
    public void CopyCommon(ReadOnlySpan<uint> series, PostingBuffer into)
    {
        foreach (uint number in series)
        {
            uint word = (number - _first) / 64;
            if (number >= _first && word < _words.Length && (_words[word] & (1UL << (int)((number - _first) % 64))) != 0)
            {
                into.Add(number);
            }
        }
    }
}
