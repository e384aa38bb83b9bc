using Tsdb.Model.Labels;

namespace Tsdb.Monitoring.Discovery;

/// <summary>Discovered targets and the labels that they share.</summary>
/// <param name="Labels">The labels of all its targets; a target's own label wins.</param>
/// <param name="Targets">The labels of each target, including <see cref="Address"/>.</param>
internal sealed record TargetGroup(LabelSet Labels, IReadOnlyList<LabelSet> Targets)
{
    public const string Address = "__address__";

    /// <summary>Compares groups by their labels and targets.</summary>
    public static IEqualityComparer<TargetGroup> ByContent { get; } = new ContentComparer();

    /// <summary>Returns <c>host:port</c>, with an IPv6 address in brackets.</summary>
    public static string JoinAddress(string host, long port) => host.Contains(':', StringComparison.Ordinal) ? $"[{host}]:{port}" : $"{host}:{port}";

    private sealed class ContentComparer : IEqualityComparer<TargetGroup>
    {
        public bool Equals(TargetGroup? x, TargetGroup? y) => x!.Labels == y!.Labels && x.Targets.SequenceEqual(y.Targets);

        public int GetHashCode(TargetGroup obj) => HashCode.Combine(obj.Labels, obj.Targets.Count > 0 ? obj.Targets[0] : null);
    }
}
