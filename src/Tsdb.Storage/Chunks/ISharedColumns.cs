namespace Tsdb.Storage.Chunks;

/// <summary>Columns that chunks share: those of a block with its sealed chunks, or a series a memtable keeps decoded. Safe for concurrent use.</summary>
internal interface ISharedColumns
{
    /// <summary>Decodes a column of timestamps.</summary>
    /// <param name="column">The column's number.</param>
    /// <param name="timestampsNs">Takes as many as the column has.</param>
    /// <exception cref="Model.Errors.CorruptionException">The bytes are not what was written.</exception>
    void DecodeTimestamps(int column, Span<long> timestampsNs);

    /// <summary>Looks for a chunk's values among those that are kept decoded.</summary>
    KeptValues FindValues(in ChunkSlice chunk);

    /// <summary>Decodes some of a chunk's values.</summary>
    /// <param name="chunk">The chunk.</param>
    /// <param name="from">The first wanted.</param>
    /// <param name="to">Where those wanted end.</param>
    /// <param name="values">As many as the chunk has; takes those wanted in their places, and has undefined content in others.</param>
    /// <returns>False when the bytes are no such chunk.</returns>
    bool TryDecodeValues(in ChunkSlice chunk, int from, int to, Span<double> values);
}
