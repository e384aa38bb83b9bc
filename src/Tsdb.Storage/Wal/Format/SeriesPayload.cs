namespace Tsdb.Storage.Wal.Format;

/// <summary>Encodes a range of series as a SERIES record.</summary>
internal readonly struct SeriesPayload(WalSeriesBatch batch, int first, int count) : IWalPayload
{
    /// <inheritdoc/>
    public int Write(Span<byte> destination) => WalSeriesPayload.Write(batch, first, count, destination);
}
