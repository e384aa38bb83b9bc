namespace Tsdb.Storage.Blocks.Lookup;

/// <summary>Caches the canonical text of recently read name=value pairs, since most labels are shared by many series. Not thread-safe.</summary>
/// <remarks>Direct-mapped: a colliding pair replaces the previous entry. Texts longer than a cache line are not cached.</remarks>
internal sealed class PairTextCache
{
    private const int SlotCount = 256;
    private const int SlotBytes = 64;

    private readonly uint[] _pairs = new uint[SlotCount]; // by slot; an empty slot has length 0
    private readonly byte[] _lengths = new byte[SlotCount];
    private readonly byte[] _texts = new byte[SlotCount * SlotBytes];

    /// <summary>Returns a pair's text, valid until the next insertion; empty on a cache miss.</summary>
    public ReadOnlySpan<byte> Find(uint pair)
    {
        int slot = (int)(pair % SlotCount);
        return _pairs[slot] == pair ? _texts.AsSpan(slot * SlotBytes, _lengths[slot]) : default;
    }

    /// <summary>Caches the text of a pair if it is short enough.</summary>
    public void Add(uint pair, ReadOnlySpan<byte> text)
    {
        if (text.Length <= SlotBytes)
        {
            int slot = (int)(pair % SlotCount);
            _pairs[slot] = pair;
            _lengths[slot] = (byte)text.Length;
            text.CopyTo(_texts.AsSpan(slot * SlotBytes));
        }
    }
}
