using Tsdb.Model.Writing;

namespace Tsdb.Storage.Wal.Format;

/// <summary>Encodes a range of opaque samples as an OPAQUE record.</summary>
internal readonly struct OpaquePayload(HistogramColumns opaque, int first, int count) : IWalPayload
{
    /// <inheritdoc/>
    public int Write(Span<byte> destination) => WalOpaquePayload.Write(opaque, first, count, destination);
}
