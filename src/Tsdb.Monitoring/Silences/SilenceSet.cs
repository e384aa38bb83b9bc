namespace Tsdb.Monitoring.Silences;

/// <summary>The stored silences of a tenant, and the rules by which Alertmanager changes them. Immutable.</summary>
internal sealed class SilenceSet(Silence[] silences)
{
    /// <summary>The limit for a tenant. Each alert is compared with every silence that has no matcher of the form <c>name="value"</c>.</summary>
    public const int MaxCount = 10_000;

    /// <summary>The limit for the characters in the silences of a tenant, which every node holds in memory.</summary>
    public const int MaxLength = 4_000_000;

    private volatile ActiveSilences? _active;

    public static SilenceSet Empty { get; } = new([]);

    /// <summary>All, also those beyond the <see cref="Silence.Retention"/>, which the next change removes.</summary>
    public IReadOnlyList<Silence> Stored => silences;

    /// <summary>Returns the same object until a silence starts or ends.</summary>
    public ActiveSilences ActiveAt(DateTimeOffset now) => _active is { } known && known.Covers(now) ? known : _active = new ActiveSilences(silences, now);

    public IEnumerable<Silence> KeptAt(DateTimeOffset now) => silences.Where(silence => silence.IsKeptAt(now));

    public Silence? Find(string id, DateTimeOffset now) => KeptAt(now).FirstOrDefault(silence => silence.Id == id);

    /// <summary>Returns the silences with a posted one as the last, which changes or succeeds a former one if that is given.</summary>
    /// <exception cref="FormatException">The silence is invalid, or exceeds a limit.</exception>
    public Silence[] With(Silence posted, Silence? former, DateTimeOffset now)
    {
        Check(posted, now);
        if (former is not null && KeepsThePast(former, posted, now))
        {
            return Fit([.. KeptAt(now).Where(silence => silence.Id != former.Id), posted with { UpdatedAt = now }], now);
        }

        Silence added = posted with { Id = $"{Guid.CreateVersion7(now)}", StartsAt = posted.StartsAt > now ? posted.StartsAt : now, UpdatedAt = now };
        return Fit([.. former is null ? KeptAt(now) : Expire(former, now), added], now);
    }

    /// <summary>Returns the silences with one of them ended, unless it already has.</summary>
    public Silence[] Expire(Silence former, DateTimeOffset now)
    {
        Silence ended = former.StateAt(now) switch
        {
            SilenceState.Active => former with { EndsAt = now, UpdatedAt = now },
            SilenceState.Pending => former with { StartsAt = now, EndsAt = now, UpdatedAt = now },
            _ => former,
        };
        return [.. KeptAt(now).Where(silence => silence.Id != former.Id), ended];
    }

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
    private static Silence[] Fit(Silence[] wanted, DateTimeOffset now)
    {
        var expired = new Queue<Silence>(wanted.Where(silence => silence.StateAt(now) == SilenceState.Expired).OrderBy(silence => silence.EndsAt));
        HashSet<string> removed = [];
        for (long length = wanted.Sum(silence => (long)silence.Length); wanted.Length - removed.Count > MaxCount || length > MaxLength;)
        {
            if (!expired.TryDequeue(out Silence? oldest))
            {
                throw new FormatException($"a tenant can have {MaxCount} silences that have not expired, with {MaxLength} characters in all");
            }

            removed.Add(oldest.Id);
            length -= oldest.Length;
        }

        return Array.FindAll(wanted, silence => !removed.Contains(silence.Id));
    }
}
