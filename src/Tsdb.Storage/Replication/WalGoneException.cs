using Tsdb.Model.Errors;

namespace Tsdb.Storage.Replication;

/// <summary>A replica needs WAL records that are no longer available, so it must run a full resync.</summary>
/// <param name="reason">What is missing.</param>
internal sealed class WalGoneException(string reason) : TsdbException(reason);
