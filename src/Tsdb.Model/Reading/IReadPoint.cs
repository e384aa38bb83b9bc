namespace Tsdb.Model.Reading;

/// <summary>
/// A moment in the order of writes and deletions. Selections that share it see the same deletions and batches, each of them whole. It keeps memory and files
/// from being freed until it is disposed; cursors that were opened before stay valid.
/// </summary>
internal interface IReadPoint : IDisposable
{
    /// <summary>True if it stands for one moment in each shard group, which the first selection that reaches the group fixes.</summary>
    bool IsRemote => false;

    /// <summary>True if a deletion is known to have begun since.</summary>
    bool PrecedesDeletion => false;
}
