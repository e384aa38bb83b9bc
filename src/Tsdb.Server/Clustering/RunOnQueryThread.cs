namespace Tsdb.Server.Clustering;

/// <summary>Runs this node's part of a read over shard groups on a query thread, and returns its result.</summary>
internal delegate Task<object> RunOnQueryThread(Func<object> work);
