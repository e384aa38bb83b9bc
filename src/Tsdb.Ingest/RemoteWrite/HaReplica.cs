using Tsdb.Ingest.Writing;
using Tsdb.Model.Elections;

namespace Tsdb.Ingest.RemoteWrite;

/// <summary>One replica of an HA cluster during one request: what it may write, and what it has to claim first. Not thread-safe.</summary>
/// <param name="id">A hash of the two names; never 0.</param>
/// <param name="cluster">The value of the cluster label.</param>
/// <param name="name">The value of the replica label.</param>
/// <param name="nowMs">The time of the request.</param>
/// <param name="toleranceMs">How far from it a timestamp is still on time.</param>
internal sealed class HaReplica(ulong id, string cluster, string name, long nowMs, long toleranceMs)
{
    private const long MaxSkewMs = 10 * 60 * 1000; // by which a replica's clock may be ahead

    private ReplicaTerm[] _terms = []; // its own
    private (long FromMs, long UntilMs) _latest = (long.MaxValue, long.MinValue); // the last of them
    private (long OldestMs, long NewestMs)? _held;
    private int _onTimeSurplus; // of the series that are held back, those on time minus the others

    public ulong Id => id;

    public string Cluster => cluster;

    public string Name => name;

    public ReplicaStanding Standing { get; set; }

    /// <summary>Its last check, which may be outdated.</summary>
    public TwinVerdict? Verdict { get; set; }

    /// <summary>The series that were held back while it was unchecked.</summary>
    public SeriesSurvey Survey => field ??= new SeriesSurvey(nowMs);

    /// <summary>True if its clock is known to agree with the server's. A timestamp in the future is then that of a target.</summary>
    public bool HasRightClock { get; set; }

    /// <summary>True if most of the series that are held back are on time.</summary>
    public bool IsOnTime => _onTimeSurplus > 0;

    /// <summary>Later timestamps are outliers. They do not extend a term, which would lock out the next replica until then.</summary>
    public long HorizonMs => nowMs + (HasRightClock ? toleranceMs : MaxSkewMs);

    /// <summary>The result that it goes by; null if it has none yet.</summary>
    public ClaimResult? Result { get; private set; }

    public bool IsElected { get; private set; }

    /// <summary>The claim for the series that are held back; null if there are none. Without samples it has the earliest timestamp.</summary>
    public ReplicaClaim? Claim => _held is var (oldestMs, newestMs) && Math.Clamp(newestMs, SampleSink.EarliestMs, HorizonMs) is var untilMs
        ? new ReplicaClaim(cluster, name, Math.Clamp(oldestMs, SampleSink.EarliestMs, untilMs), untilMs)
        : null;

    /// <summary>Applies a verdict. Without one, it is a member for this request only.</summary>
    public void Judge(TwinVerdict? verdict) => (Verdict, Standing) = (verdict ?? Verdict, verdict?.Standing ?? ReplicaStanding.Member);

    /// <summary>Forgets the claim, before the series that were held back are read again.</summary>
    public void Release() => (_held, _onTimeSurplus) = (null, 0);

    public void Adopt(ClaimResult? result)
    {
        (Result, IsElected) = (result, result?.Election?.Current.Replica == name);
        _terms = [.. result?.Election?.Terms.Where(term => term.Replica == name) ?? []];
        _latest = _terms is [.., var last] ? (last.FromMs, last.UntilMs) : (long.MaxValue, long.MinValue);
    }

    /// <summary>Adds the range of a series to the claim. It is empty if the series has no samples but outliers.</summary>
    public void Hold(long oldestMs, long newestMs)
    {
        _held = (Math.Min(oldestMs, _held?.OldestMs ?? long.MaxValue), Math.Max(newestMs, _held?.NewestMs ?? long.MinValue));
        _onTimeSurplus += newestMs >= nowMs - toleranceMs && newestMs <= nowMs + toleranceMs ? 1 : -1;
    }

    /// <summary>Returns true if it may write a timestamp.</summary>
    public bool Owns(long timestampMs) => (timestampMs >= _latest.FromMs && timestampMs <= _latest.UntilMs)
        || (IsElected && timestampMs > HorizonMs)
        || OwnsAny(timestampMs, timestampMs);

    /// <summary>Returns true if one of its terms overlaps a range.</summary>
    public bool OwnsAny(long oldestMs, long newestMs)
    {
        foreach (ReplicaTerm term in _terms)
        {
            if (oldestMs <= term.UntilMs && newestMs >= term.FromMs)
            {
                return true;
            }
        }

        return false;
    }
}
