namespace Tsdb.Storage.Blocks.Columns;

/// <summary>The state of a <see cref="ChunkEntryReader"/> before an entry.</summary>
/// <param name="OffsetBytes">The offset of the chunk's frame.</param>
/// <param name="Position">The offset of the entry in its section.</param>
/// <param name="Ordinal">The chunk's number in the block.</param>
/// <param name="Column">The timestamp column of the preceding entry.</param>
internal readonly record struct EntryPlace(long OffsetBytes, int Position, int Ordinal, int Column);
