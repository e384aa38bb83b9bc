using System.Collections.ObjectModel;
using Tsdb.Model.Matching;

namespace Tsdb.Monitoring.Silences;

/// <summary>Mutes the alerts that meet all of its matchers, from its start until just before its end. Times are whole milliseconds.</summary>
internal sealed record Silence(string Id, LabelMatcher[] Matchers, DateTimeOffset StartsAt, DateTimeOffset EndsAt)
{
    /// <summary>How long an expired silence is listed; Alertmanager's default.</summary>
    public static readonly TimeSpan Retention = TimeSpan.FromDays(5);

    public DateTimeOffset UpdatedAt { get; init; }

    public string CreatedBy { get; init; } = "";

    public string Comment { get; init; } = "";

    public IReadOnlyDictionary<string, string> Annotations { get; init; } = ReadOnlyDictionary<string, string>.Empty;

    /// <summary>The characters of its texts.</summary>
    public int Length => Id.Length + CreatedBy.Length + Comment.Length
        + Matchers.Sum(matcher => matcher.Name.Length + matcher.Value.Length) + Annotations.Sum(text => text.Key.Length + text.Value.Length);

    public SilenceState StateAt(DateTimeOffset now) => now >= EndsAt ? SilenceState.Expired : now < StartsAt ? SilenceState.Pending : SilenceState.Active;

    /// <summary>Returns false once it has been expired for the <see cref="Retention"/>.</summary>
    public bool IsKeptAt(DateTimeOffset now) => now - EndsAt < Retention;
}
