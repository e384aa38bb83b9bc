using Tsdb.Storage.Wal.Format;

namespace Tsdb.Cluster.Following;

/// <summary>A replica's position in its primary's WAL.</summary>
/// <param name="Positions">The position in the WAL of each of the primary's shards.</param>
/// <param name="Local">
/// Local WAL positions that precede everything applied after <paramref name="Positions"/>; empty for a new snapshot, which has no WAL yet.
/// </param>
/// <param name="CompleteThrough">Everything that the primary had on disk at this time, by its clock, is applied; null if unknown.</param>
/// <param name="Term">The primary's term.</param>
internal sealed record AppliedPosition(IReadOnlyList<WalPosition> Positions, IReadOnlyList<WalPosition> Local, DateTimeOffset? CompleteThrough, ulong Term)
{
    /// <summary>The primary's high watermark; null if it is unknown.</summary>
    public IReadOnlyList<WalPosition>? Committed { get; init; }

    /// <summary>True until the replica has applied everything that a new primary held when the replica connected.</summary>
    public bool IsCatchingUp { get; init; }
}
