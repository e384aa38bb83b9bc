namespace Tsdb.Storage.Head.Memtable;

/// <summary>The kind of a skip list node. Part of its key: nodes with equal series and start sort in this order.</summary>
internal enum NodeKind : byte
{
    /// <summary>A Gorilla chunk of in-order samples.</summary>
    Chunk = 0,

    /// <summary>A sorted leaf of late or overwriting samples.</summary>
    Leaf = 1,
}
