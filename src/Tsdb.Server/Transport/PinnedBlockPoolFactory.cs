using System.Buffers;
using Microsoft.AspNetCore.Connections;

namespace Tsdb.Server.Transport;

/// <summary>Makes Kestrel use <see cref="PinnedBlockPool"/> for all its memory pools.</summary>
internal sealed class PinnedBlockPoolFactory : IMemoryPoolFactory<byte>
{
    /// <inheritdoc/>
    public MemoryPool<byte> Create(MemoryPoolOptions? options = null) => new PinnedBlockPool();
}
