using Tsdb.Model.Errors;
using Tsdb.Storage.Blocks.Format;

namespace Tsdb.Storage.Tiering;

/// <summary>This data directory's holder, after an attempt to write it.</summary>
/// <param name="Id">Its name.</param>
/// <param name="Content">What it lists.</param>
/// <param name="InUse">The blocks that the MANIFEST, a file, an upload or a claim refers to.</param>
internal sealed record OwnHolder(BlockId Id, HolderFile Content, IReadOnlySet<BlockId> InUse)
{
    /// <summary>Why the store still has an earlier revision; null if the write succeeded.</summary>
    public UnavailableException? Rejection { get; init; }

    /// <summary>Returns this instance if the write succeeded.</summary>
    public OwnHolder ThrowIfRejected() => Rejection is null ? this : throw Rejection;
}
