namespace Tsdb.Storage.Blocks.Lookup;

/// <summary>Caches the canonical text of recently read name=value pairs, since most labels are shared by many series. Not thread-safe.</summary>
/// <remarks>Direct-mapped: a colliding pair replaces the previous entry. Texts longer than a cache line are not cached.</remarks>
internal sealed class PairTexts
{
    private const int Places = 256;
    private const int PlaceBytes = 64;

    private readonly uint[] _pairs = new uint[Places]; // by slot; an empty slot has length 0
    private readonly byte[] _lengths = new byte[Places];
    private readonly byte[] _texts = new byte[Places * PlaceBytes];

    /// <summary>Returns a pair's text, valid until the next insertion; empty on a cache miss.</summary>
    public ReadOnlySpan<byte> Find(uint pair)
    {
        int place = (int)(pair % Places);
        return _pairs[place] == pair ? _texts.AsSpan(place * PlaceBytes, _lengths[place]) : default;
    }

    /// <summary>Caches the text of a pair if it is short enough.</summary>
    public void Remember(uint pair, ReadOnlySpan<byte> text)
    {
        if (text.Length <= PlaceBytes)
        {
            int place = (int)(pair % Places);
            _pairs[place] = pair;
            _lengths[place] = (byte)text.Length;
            text.CopyTo(_texts.AsSpan(place * PlaceBytes));
        }
    }
}
