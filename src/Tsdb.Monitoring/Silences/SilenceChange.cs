namespace Tsdb.Monitoring.Silences;

/// <summary>Adds or replaces silences, and then removes those with some IDs.</summary>
internal sealed record SilenceChange(IReadOnlyList<Silence> Saved, IReadOnlyList<string> Removed);
