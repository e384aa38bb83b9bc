using System.Buffers;
using Microsoft.AspNetCore.Connections;

namespace Tsdb.Cluster.Transport;

/// <summary>The buffers of the cluster port. Each of Kestrel's own 4 KiB blocks would be a TLS record and a write. Safe for concurrent use.</summary>
internal sealed class LargeBlockPool : MemoryPool<byte>, IMemoryPoolFactory<byte>
{
    /// <inheritdoc/>
    public override int MaxBufferSize => 64 << 10;

    /// <inheritdoc/>
    public override IMemoryOwner<byte> Rent(int minBufferSize = -1) => Shared.Rent(Math.Max(minBufferSize, MaxBufferSize));

    /// <inheritdoc/>
    public MemoryPool<byte> Create(MemoryPoolOptions? options = null) => this;

    /// <inheritdoc/>
    protected override void Dispose(bool disposing)
    {
    }
}
