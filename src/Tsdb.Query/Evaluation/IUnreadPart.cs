namespace Tsdb.Query.Evaluation;

/// <summary>A part of a query that shard groups evaluate, before its first row is read. Disposing it abandons the part.</summary>
internal interface IUnreadPart : IDisposable
{
    /// <summary>Starts the part before it is needed, unless it has started.</summary>
    void StartEarly();
}
