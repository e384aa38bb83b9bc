namespace Tsdb.EndToEnd.Tests;

/// <summary>One injected fault: its kind, the affected servers, and the measurements.</summary>
/// <param name="Fault">The kind.</param>
/// <param name="Victims">One server or two; all three for <see cref="ClusterFault.KillAll"/>.</param>
/// <param name="Primary">The primary before the fault.</param>
/// <param name="KillsAll">True if the servers with intact storage are killed too.</param>
internal sealed record ClusterIncident(ClusterFault Fault, int[] Victims, int Primary, bool KillsAll)
{
    /// <summary>The fault of the second victim, if there is one.</summary>
    public ClusterFault SecondFault { get; init; } = Fault;

    /// <summary>True if the servers that are not affected have a quorum, so that writes resume while the fault lasts.</summary>
    public bool LeavesQuorum => Victims.Length == 1 && !KillsAll;

    /// <summary>The longest interval in which no server accepted a write.</summary>
    public TimeSpan Pause { get; set; }

    /// <summary>The longest response time of an unaffected server.</summary>
    public TimeSpan LongestResponse { get; set; }

    /// <summary>For each corrupt block, the time from its first read to the first complete response.</summary>
    public List<TimeSpan> Repairs { get; } = [];

    /// <summary>Files and directories that a server created at the path of its data directory while that was moved away.</summary>
    public List<string> StrayPaths { get; } = [];

    /// <summary>Which nodes were affected, for grouping in the report.</summary>
    public string Scope => KillsAll ? "all killed" : Victims.Length > 1 ? "two nodes" : Victims[0] == Primary ? "primary" : "replica";

    /// <summary>Returns the fault injected into a server; null if it is not a victim.</summary>
    public ClusterFault? FaultOf(int server) => Array.IndexOf(Victims, server) switch { < 0 => null, 1 => SecondFault, _ => Fault };

    /// <inheritdoc/>
    public override string ToString() => $"{string.Join(", ", Victims.Select(victim => $"{FaultOf(victim)} {victim}"))} ({Scope}; primary {Primary})";
}
