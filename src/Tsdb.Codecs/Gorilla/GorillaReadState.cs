namespace Tsdb.Codecs.Gorilla;

/// <summary>The decoder's position and state within a chunk.</summary>
internal struct GorillaReadState
{
    /// <summary>The next bit.</summary>
    public long Position;

    /// <summary>Samples read.</summary>
    public int Count;

    /// <summary>The last sample's timestamp.</summary>
    public long TimestampNs;

    /// <summary>Between the last two samples; 0 after the first.</summary>
    public long DeltaNs;

    /// <summary>The bits of the last sample's value.</summary>
    public ulong Value;

    /// <summary>Bits of the XOR window, 1 to 64.</summary>
    public int WindowLength;

    /// <summary>Zero bits after the XOR window.</summary>
    public int WindowTrailing;
}
