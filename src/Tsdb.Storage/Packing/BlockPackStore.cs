using Tsdb.Model.Errors;
using Tsdb.Model.Reading;
using Tsdb.Storage.Blocks.Columns;
using Tsdb.Storage.Blocks.Packs;
using Tsdb.Storage.Blocks.Reading;
using Tsdb.Storage.Chunks;
using Tsdb.Storage.Chunks.Reading;

namespace Tsdb.Storage.Packing;

/// <summary>The values of a pack in a local block, which the caller holds.</summary>
/// <param name="block">The block.</param>
/// <param name="fields">The pack's fields.</param>
/// <param name="mask">The block's mask, if any.</param>
/// <param name="onCorrupt">Called for a corrupt frame, which is then left out. If null, reading one throws.</param>
internal sealed class BlockPackStore(Block block, PackedField[] fields, ISeriesMask? mask, Action<RowField, ChunkEntry, CorruptionException>? onCorrupt)
    : IPackStore
{
    /// <inheritdoc/>
    public bool IsMasked => mask is not null;

    /// <inheritdoc/>
    public HiddenTimes? HiddenOf(int column, int series) => mask?.Of(fields[column].FirstRow + (uint)series);

    /// <inheritdoc/>
    public bool TryDecode(int group, int column, RowColumn into)
    {
        ChunkEntry entry = fields[column].EntryOf(group);
        if (block.ReadFrame(entry, out CorruptionException? corruption) is not { } frame)
        {
            (onCorrupt ?? throw corruption!)(fields[column].Column.Field, entry, corruption!);
            return false;
        }

        bool isDecoded = FrameDecoder.TryDecode(frame.Codec, frame.Bytes, frame.Count, into);
        frame.Confirm();
        return isDecoded ? true : throw ChunkLayer.Corruption(frame);
    }

    /// <inheritdoc/>
    public void Confirm() => block.ConfirmIndex();
}
