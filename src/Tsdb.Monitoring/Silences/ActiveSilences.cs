using Tsdb.Model.Labels;
using MatchType = Tsdb.Model.Matching.MatchType;

namespace Tsdb.Monitoring.Silences;

/// <summary>The silences of a tenant that hold during some period, indexed so that an alert is compared with few of them. Immutable.</summary>
internal sealed class ActiveSilences
{
    private readonly ILookup<Label, Silence> _byLabel;
    private readonly Silence[] _unindexed;
    private readonly DateTimeOffset _from;
    private readonly DateTimeOffset _until;

    /// <summary>Selects those that hold at a time.</summary>
    public ActiveSilences(IReadOnlyCollection<Silence> silences, DateTimeOffset now)
    {
        DateTimeOffset[] changes = [.. silences.SelectMany(silence => (DateTimeOffset[])[silence.StartsAt, silence.EndsAt])];
        _from = changes.Where(time => time <= now).DefaultIfEmpty(DateTimeOffset.MinValue).Max();
        _until = changes.Where(time => time > now).DefaultIfEmpty(DateTimeOffset.MaxValue).Min();

        // Each is filed under its rarest required label: of 1,000 silences for alertname="Down" and one instance each, an alert meets only its own.
        Silence[] active = [.. silences.Where(silence => silence.StateAt(now) == SilenceState.Active)];
        Dictionary<Label, int> counts = active.SelectMany(RequiredLabelsOf).CountBy(label => label).ToDictionary();
        _unindexed = Array.FindAll(active, silence => !RequiredLabelsOf(silence).Any());
        _byLabel = active.Where(silence => RequiredLabelsOf(silence).Any()).ToLookup(silence => RequiredLabelsOf(silence).MinBy(label => counts[label]));
    }

    /// <summary>Returns true if exactly these silences hold at a time.</summary>
    public bool Covers(DateTimeOffset time) => _from <= time && time < _until;

    public bool Mutes(LabelSet alert) => (_byLabel.Count > 0 || _unindexed.Length > 0) && Matching(alert).Any();

    /// <summary>Returns those that mute an alert.</summary>
    public IEnumerable<Silence> Matching(LabelSet alert) =>
        alert.SelectMany(label => _byLabel[label]).Concat(_unindexed).Where(silence => AlertMatchers.AllMatch(silence.Matchers, alert));

    private static IEnumerable<Label> RequiredLabelsOf(Silence silence) =>
        silence.Matchers.Where(matcher => matcher is { Type: MatchType.Equal, Value: not "" }).Select(matcher => new Label(matcher.Name, matcher.Value));
}
