namespace Tsdb.Storage;

/// <summary>The data that a shortened retention hides, and that restoring the setting would restore.</summary>
/// <param name="Samples">The number of samples and rollup values. It is estimated for a chunk that is partly hidden.</param>
/// <param name="Bytes">Their approximate size in blocks, including tiered ones.</param>
/// <param name="Deadline">When the first of them may be deleted; null if there are none.</param>
/// <param name="Settings">Describes the settings that are in a grace period, even if they hide nothing yet.</param>
public sealed record RetentionGraceStatus(long Samples, long Bytes, DateTimeOffset? Deadline, IReadOnlyList<string> Settings)
{
    internal static RetentionGraceStatus None { get; } = new(0, 0, null, []);
}
