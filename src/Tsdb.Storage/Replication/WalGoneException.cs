using Tsdb.Model.Errors;

namespace Tsdb.Storage.Replication;

/// <summary>A follower needs records that the log does not have any more: it has to begin anew, with a snapshot.</summary>
/// <param name="reason">What is missing.</param>
internal sealed class WalGoneException(string reason) : TsdbException(reason);
