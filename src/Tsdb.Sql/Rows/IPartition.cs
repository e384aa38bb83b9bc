using Tsdb.Sql.Types;

namespace Tsdb.Sql.Rows;

/// <summary>The state of an operator for some of its keys. Used by one thread at a time.</summary>
internal interface IPartition : IDisposable
{
    /// <summary>Takes the next rows with those keys.</summary>
    void Add(RowBatch rows);
}
