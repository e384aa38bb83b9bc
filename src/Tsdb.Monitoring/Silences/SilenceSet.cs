using System.Collections.Immutable;

namespace Tsdb.Monitoring.Silences;

/// <summary>The stored silences of a tenant, and the rules by which Alertmanager changes them. Immutable.</summary>
/// <remarks>A change shares the unchanged silences with the former set, so that it costs little however many there are.</remarks>
internal sealed class SilenceSet
{
    /// <summary>The limit for a tenant. Each alert is compared with every silence that has no matcher of the form <c>name="value"</c>.</summary>
    public const int MaxCount = 10_000;

    /// <summary>The limit for the characters in the silences of a tenant, which every node holds in memory.</summary>
    public const int MaxLength = 4_000_000;

    private readonly ImmutableDictionary<string, Entry> _byId;
    private readonly ImmutableSortedSet<Entry> _byEnd;
    private readonly long _length;
    private readonly long _saves;
    private volatile ActiveSilences? _active;

    private SilenceSet(ImmutableDictionary<string, Entry> byId, ImmutableSortedSet<Entry> byEnd, long length, long saves) =>
        (_byId, _byEnd, _length, _saves) = (byId, byEnd, length, saves);

    public static SilenceSet Empty { get; } = new([], [], length: 0, saves: 0);

    /// <summary>The number of all, also those beyond the <see cref="Silence.Retention"/>, which the next change removes.</summary>
    public int Count => _byId.Count;

    private IEnumerable<Silence> ByEnd => _byEnd.Select(entry => entry.Silence);

    private IEnumerable<Silence> AsSaved => _byEnd.OrderBy(entry => entry.Number).Select(entry => entry.Silence);

    /// <summary>Returns the same object until a silence starts or ends.</summary>
    public ActiveSilences ActiveAt(DateTimeOffset now) => _active is { } known && known.Covers(now) ? known : _active = new ActiveSilences([.. AsSaved], now);

    public IEnumerable<Silence> KeptAt(DateTimeOffset now) => AsSaved.Where(silence => silence.IsKeptAt(now));

    public Silence? Find(string id, DateTimeOffset now) => _byId.TryGetValue(id, out Entry? entry) && entry.Silence.IsKeptAt(now) ? entry.Silence : null;

    public SilenceSet After(SilenceChange change) =>
        change.Removed.Aggregate(change.Saved.Aggregate(this, (set, silence) => set.Without(silence.Id).Adding(silence)), (set, id) => set.Without(id));

    /// <summary>Returns the change that saves a posted silence as its last, which changes or succeeds a former one if that is given.</summary>
    /// <exception cref="FormatException">The silence is invalid, or exceeds a limit.</exception>
    public SilenceChange Post(Silence posted, Silence? former, DateTimeOffset now)
    {
        Check(posted, now);
        if (former is not null && KeepsThePast(former, posted, now))
        {
            return Fit([posted with { UpdatedAt = now }], now);
        }

        Silence added = posted with { Id = $"{Guid.CreateVersion7(now)}", StartsAt = posted.StartsAt > now ? posted.StartsAt : now, UpdatedAt = now };
        return Fit(former is null ? [added] : [Ended(former, now), added], now);
    }

    /// <summary>Returns the change that ends a silence, unless it already has ended.</summary>
    public SilenceChange Expire(Silence former, DateTimeOffset now) =>
        new([Ended(former, now)], [.. ByEnd.TakeWhile(silence => !silence.IsKeptAt(now)).Select(silence => silence.Id)]);

    private static Silence Ended(Silence former, DateTimeOffset now) => former.StateAt(now) switch
    {
        SilenceState.Active => former with { EndsAt = now, UpdatedAt = now },
        SilenceState.Pending => former with { StartsAt = now, EndsAt = now, UpdatedAt = now },
        _ => former,
    };

    private static void Check(Silence posted, DateTimeOffset now)
    {
        string? reason = posted switch
        {
            { Matchers: [] } => "it needs at least one matcher",
            _ when posted.Matchers.All(matcher => AlertMatchers.IsEqual(matcher) && matcher.MatchesEmpty) =>
                "at least one matcher must not match the empty string",
            _ when posted.EndsAt <= now => "its end is in the past",
            _ when posted.EndsAt <= posted.StartsAt => "its start must be before its end",
            _ => null,
        };
        if (reason is not null)
        {
            throw new FormatException(reason);
        }
    }

    // A silence keeps its ID only if the change leaves it true which alerts it has muted, and when.
    private static bool KeepsThePast(Silence former, Silence posted, DateTimeOffset now)
    {
        bool hasSameMatchers = former.Matchers.Length == posted.Matchers.Length
            && former.Matchers.Zip(posted.Matchers, AlertMatchers.AreSame).All(same => same);
        return hasSameMatchers && former.StateAt(now) switch
        {
            SilenceState.Active => posted.StartsAt.ToUnixTimeSeconds() == former.StartsAt.ToUnixTimeSeconds(),
            SilenceState.Pending => posted.StartsAt >= now,
            _ => false,
        };
    }

    // At a limit, the silences that expired first make room.
    private SilenceChange Fit(Silence[] saved, DateTimeOffset now)
    {
        SilenceSet set = After(new SilenceChange(saved, Removed: []));
        List<string> removed = [];
        while (set._byEnd.Min!.Silence is var first && (!first.IsKeptAt(now) || set.Count > MaxCount || set._length > MaxLength))
        {
            if (first.StateAt(now) != SilenceState.Expired)
            {
                throw new FormatException($"a tenant can have {MaxCount} silences that have not expired, with {MaxLength} characters in all");
            }

            removed.Add(first.Id);
            set = set.Without(first.Id);
        }

        return new SilenceChange(saved, removed);
    }

    private SilenceSet Adding(Silence silence)
    {
        var entry = new Entry(silence, _saves);
        return new SilenceSet(_byId.Add(silence.Id, entry), _byEnd.Add(entry), _length + silence.Length, _saves + 1);
    }

    private SilenceSet Without(string id) =>
        _byId.TryGetValue(id, out Entry? entry) ? new SilenceSet(_byId.Remove(id), _byEnd.Remove(entry), _length - entry.Silence.Length, _saves) : this;

    private sealed record Entry(Silence Silence, long Number) : IComparable<Entry>
    {
        public int CompareTo(Entry? other) => Silence.EndsAt.CompareTo(other!.Silence.EndsAt) is not 0 and int order ? order : Number.CompareTo(other.Number);
    }
}
