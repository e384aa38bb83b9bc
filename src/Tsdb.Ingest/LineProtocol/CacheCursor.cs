namespace Tsdb.Ingest.LineProtocol;

/// <summary>Predicts the next line's prefix from the previous one, since agents send their series in the same order each time.</summary>
internal struct CacheCursor
{
    /// <summary>The generation <see cref="Position"/> belongs to; null when nothing is expected.</summary>
    public CacheGeneration? Generation;

    /// <summary>The table position of the last prefix found.</summary>
    public uint Position;
}
