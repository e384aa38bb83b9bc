namespace Tsdb.EndToEnd.Tests;

/// <summary>One fault of a run: what happens to which servers, and what was measured.</summary>
/// <param name="Fault">The kind.</param>
/// <param name="Victims">One server or two; all three for <see cref="ClusterFault.KillAll"/>.</param>
/// <param name="Primary">The primary before the fault.</param>
/// <param name="KillsAll">The servers whose storage stays intact are killed too.</param>
internal sealed record ClusterIncident(ClusterFault Fault, int[] Victims, int Primary, bool KillsAll)
{
    /// <summary>The fault of the second victim, if there is one.</summary>
    public ClusterFault SecondFault { get; init; } = Fault;

    /// <summary>True if the servers that are not affected have a quorum, so that writes resume while the fault lasts.</summary>
    public bool LeavesQuorum => Victims.Length == 1 && !KillsAll;

    /// <summary>The longest time in which no server accepted a write.</summary>
    public TimeSpan Pause { get; set; }

    /// <summary>The longest response time of an unaffected server.</summary>
    public TimeSpan LongestResponse { get; set; }

    /// <summary>For each corrupt block that was read, the time from then to a complete response.</summary>
    public List<TimeSpan> Repairs { get; } = [];

    /// <summary>What a server created at the path of its data directory while that was moved away.</summary>
    public List<string> StrayPaths { get; } = [];

    /// <summary>Whom it hit, for grouping.</summary>
    public string Scope => KillsAll ? "all killed" : Victims.Length > 1 ? "two nodes" : Victims[0] == Primary ? "primary" : "replica";

    /// <summary>What happens to a server; null if it is no victim.</summary>
    public ClusterFault? FaultOf(int server) => Array.IndexOf(Victims, server) switch { < 0 => null, 1 => SecondFault, _ => Fault };

    /// <inheritdoc/>
    public override string ToString() => $"{string.Join(", ", Victims.Select(victim => $"{FaultOf(victim)} {victim}"))} ({Scope}; primary {Primary})";
}
