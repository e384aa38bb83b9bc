namespace Tsdb.Storage.Chunks;

/// <summary>Columns shared by chunks: those of a block's sealed chunks, or of a series that a memtable caches decoded. Safe for concurrent use.</summary>
internal interface ISharedColumns
{
    /// <summary>Decodes a column of timestamps.</summary>
    /// <param name="column">The column's number.</param>
    /// <param name="timestampsNs">Receives all timestamps of the column.</param>
    /// <exception cref="Model.Errors.CorruptionException">The data is corrupt.</exception>
    void DecodeTimestamps(int column, Span<long> timestampsNs);

    /// <summary>Looks up a chunk's values in the cache of decoded values.</summary>
    CachedValues FindValues(in ChunkSlice chunk);

    /// <summary>Decodes some of a chunk's values.</summary>
    /// <param name="chunk">The chunk.</param>
    /// <param name="from">The index of the first value to decode.</param>
    /// <param name="to">The end index, exclusive.</param>
    /// <param name="values">As long as the chunk. Receives the requested values at their indexes; the rest is undefined.</param>
    /// <returns>False if the encoding is invalid.</returns>
    bool TryDecodeValues(in ChunkSlice chunk, int from, int to, Span<double> values);
}
