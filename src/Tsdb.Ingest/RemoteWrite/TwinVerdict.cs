using Tsdb.Model.Labels;

namespace Tsdb.Ingest.RemoteWrite;

/// <summary>The result of a <see cref="TwinCheck"/>, which later requests reuse.</summary>
/// <param name="Standing">What the replica is.</param>
/// <param name="Elected">The replica that it was compared with.</param>
/// <param name="CheckedAt">The timestamp of the check.</param>
internal sealed record TwinVerdict(ReplicaStanding Standing, string Elected, long CheckedAt)
{
    /// <summary>The timestamp since which no check has found a twin; null if this one has.</summary>
    public long? AloneSince { get; init; }

    /// <summary>The series of a member that had no twin. They may be of a new target, so the next check looks again.</summary>
    public IReadOnlyList<LabelSet> Missing { get; init; } = [];
}
