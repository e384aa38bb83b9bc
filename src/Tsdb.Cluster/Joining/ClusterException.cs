using Tsdb.Model.Errors;

namespace Tsdb.Cluster.Joining;

/// <summary>A cluster operation failed. The message gives the reason and the remedy.</summary>
/// <param name="message">A message for the operator.</param>
/// <param name="innerException">The cause, if any.</param>
public sealed class ClusterException(string message, Exception? innerException = null) : TsdbException(message, innerException!);
