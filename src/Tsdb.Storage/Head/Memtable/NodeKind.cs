namespace Tsdb.Storage.Head.Memtable;

/// <summary>What a node of the skip list holds. Part of its key: sorts in this order where series and start are equal.</summary>
internal enum NodeKind : byte
{
    /// <summary>A Gorilla chunk of in-order samples.</summary>
    Chunk = 0,

    /// <summary>A sorted leaf of late or overwriting samples.</summary>
    Leaf = 1,
}
