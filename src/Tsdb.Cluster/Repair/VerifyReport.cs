namespace Tsdb.Cluster.Repair;

/// <summary>The result of comparing the data nodes by content. Days are UTC days.</summary>
/// <param name="Through">Samples after this time were not compared.</param>
/// <param name="Members">All data nodes.</param>
/// <param name="ComparedDays">The days with samples that were compared, ascending.</param>
/// <param name="RetentionDays">The days with samples that were skipped because retention ends within them.</param>
/// <param name="ChangingDays">The days in which some virtual shards could not be compared because they were being changed.</param>
/// <param name="Differences">The confirmed differences.</param>
internal sealed record VerifyReport(
    DateTimeOffset Through,
    IReadOnlyList<VerifiedMember> Members,
    IReadOnlyList<DateOnly> ComparedDays,
    IReadOnlyList<DateOnly> RetentionDays,
    IReadOnlyList<DateOnly> ChangingDays,
    IReadOnlyList<ContentDifference> Differences)
{
    /// <summary>True if every data node was compared and no difference was found.</summary>
    public bool IsConsistent => Differences.Count == 0 && SchemaDifferences.Count == 0 && Members.Count > 0 && Members.All(member => member.Error is null);

    /// <summary>The nodes whose state records differ from the majority's.</summary>
    public IReadOnlyList<string> SchemaDifferences { get; init; } = [];

    /// <summary>The member that was asked to run a full resync; null if none.</summary>
    public string? Resyncing { get; init; }

    /// <summary>Why a requested repair of the differences was not started; null otherwise.</summary>
    public string? RepairError { get; init; }

    /// <summary>Combines the reports of all shard groups.</summary>
    internal static VerifyReport Combine(VerifyReport[] groups)
    {
        return new VerifyReport(
            groups.Min(group => group.Through),
            [.. groups.SelectMany(group => group.Members)],
            Days(group => group.ComparedDays),
            Days(group => group.RetentionDays),
            Days(group => group.ChangingDays),
            [.. groups.SelectMany(group => group.Differences)])
        {
            SchemaDifferences = [.. groups.SelectMany(group => group.SchemaDifferences)],
            Resyncing = Join(", ", group => group.Resyncing),
            RepairError = Join(" ", group => group.RepairError),
        };

        DateOnly[] Days(Func<VerifyReport, IEnumerable<DateOnly>> select) => [.. groups.SelectMany(select).Distinct().Order()];

        string? Join(string separator, Func<VerifyReport, string?> select) =>
            string.Join(separator, groups.Select(select).OfType<string>()) is { Length: > 0 } text ? text : null;
    }
}
