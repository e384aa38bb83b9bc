using System.Text;
using Tsdb.Ingest.SeriesKeys;
using Tsdb.Ingest.Writing;
using Tsdb.Model.Elections;
using Tsdb.Model.Errors;
using Tsdb.Model.Labels;

namespace Tsdb.Ingest.RemoteWrite;

/// <summary>
/// Decides for each series of a request whether its HA replica may write it. A series that no recent result decides is held back, and read again after
/// <see cref="ClaimAsync"/>. Not thread-safe; reused.
/// </summary>
internal sealed class ReplicaFilter(HaOptions options, SampleSink sink)
{
    private const int MaxNameBytes = 256;
    private const int MaxReplicas = 4096; // per request
    private const int MaxRounds = 3; // a claim can show that a check is outdated

    private static readonly TimeSpan RetryAfter = TimeSpan.FromSeconds(1);

    private readonly byte[] _clusterLabel = Encoding.UTF8.GetBytes(options.ClusterLabel);
    private readonly Dictionary<ulong, HaReplica> _replicas = [];
    private readonly List<Range> _held = [];
    private ClaimCache _claims = null!; // set by Begin
    private HaReplica? _last;
    private int _rounds;
    private string? _retryReason;

    public byte[] ReplicaLabel { get; } = Encoding.UTF8.GetBytes(options.ReplicaLabel);

    public bool HasHeld => _held.Count > 0;

    /// <summary>Starts a request.</summary>
    public void Begin(ClaimCache claims)
    {
        (_claims, _last, _rounds, _retryReason) = (claims, null, 0, null);
        _replicas.Clear();
        _held.Clear();
    }

    /// <summary>Returns a replica that <see cref="Identify"/> has seen in this request.</summary>
    public HaReplica? Find(ulong id) => _last?.Id == id ? _last : _last = _replicas.GetValueOrDefault(id);

    /// <summary>Finds the replica of a series by its labels; null if it lacks one of the two.</summary>
    public SeriesFault Identify(ReadOnlySpan<byte> canonical, out HaReplica? replica)
    {
        replica = null;
        ReadOnlySpan<byte> cluster = CanonicalLabels.ValueOf(canonical, _clusterLabel);
        ReadOnlySpan<byte> name = CanonicalLabels.ValueOf(canonical, ReplicaLabel);
        if (cluster.IsEmpty || name.IsEmpty)
        {
            return SeriesFault.None;
        }

        if (Math.Max(cluster.Length, name.Length) > MaxNameBytes)
        {
            return sink.Refuse($"the label {options.ClusterLabel} or {options.ReplicaLabel} is longer than the limit of {MaxNameBytes} bytes for HA replicas");
        }

        ulong id = KeyDigest.Of(name, KeyDigest.ScopeOf(cluster)).Low | 1;
        if ((replica = Find(id)) is null)
        {
            if (_replicas.Count == MaxReplicas)
            {
                return sink.Refuse($"the request has series of more HA replicas than the limit of {MaxReplicas}");
            }

            long nowMs = options.Rules.Time.GetUtcNow().ToUnixTimeMilliseconds();
            replica = new HaReplica(id, Encoding.UTF8.GetString(cluster), Encoding.UTF8.GetString(name), nowMs, options.Rules.ToleranceMs);
            _claims.Recall(replica);
            _replicas.Add(id, replica);
        }

        return SeriesFault.None;
    }

    /// <summary>Returns true if a series must be read now, with a check of each timestamp. Otherwise it is held back, discarded or rejected.</summary>
    /// <param name="replica">Its replica.</param>
    /// <param name="content">What it holds.</param>
    /// <param name="place">Where it is in the message.</param>
    /// <param name="fault">Why it is rejected.</param>
    public bool Admits(HaReplica replica, in SeriesContent content, Range place, out SeriesFault fault)
    {
        fault = SeriesFault.None;
        if (replica.Result is { Election: null })
        {
            fault = sink.Refuse($"the tenant has reached the limit of {options.Rules.MaxClusters} HA clusters (setting Write:HaMaxClusters)");
        }
        else if (!IsDecided(replica, content.NewestMs))
        {
            Hold(replica, content, place);
        }
        else if (replica.IsElected || replica.OwnsAny(content.OldestMs, content.NewestMs))
        {
            return true;
        }
        else
        {
            sink.Tally.SamplesDeduplicated += content.Samples;
            sink.Tally.HistogramsDiscarded += content.Histograms;
            sink.Tally.ExemplarsDiscarded += content.Exemplars;
        }

        return false;
    }

    /// <summary>Adds a series that is held back to the survey of its replica.</summary>
    /// <param name="replica">Its replica, which is unchecked.</param>
    /// <param name="canonical">Its labels, without the replica label.</param>
    public void Survey(HaReplica replica, ReadOnlySpan<byte> canonical)
    {
        if (sink.Relabel(ref canonical) == SeriesFault.None && !canonical.IsEmpty)
        {
            replica.Survey.Add(canonical);
        }
    }

    /// <summary>Makes the claims for the series that are held back, and returns where those are in the message.</summary>
    /// <exception cref="UnavailableException">The elections cannot be decided now.</exception>
    public async Task<Range[]> ClaimAsync(CancellationToken cancellationToken)
    {
        _rounds++;
        await _claims.ClaimAsync(_replicas.Values, cancellationToken).ConfigureAwait(false);
        Range[] held = [.. _held];
        _held.Clear();
        return held;
    }

    /// <summary>Ends a request whose other series are written, since they may be the twins that another sender waits for.</summary>
    /// <exception cref="UnavailableException">It is not known yet whether some samples are duplicates.</exception>
    public void ThrowIfUndecided()
    {
        if (_retryReason is not null)
        {
            throw new UnavailableException(_retryReason, RetryAfter);
        }
    }

    private void Hold(HaReplica replica, in SeriesContent content, Range place)
    {
        if (_rounds == 0 || (replica.Standing == ReplicaStanding.Unchecked && _rounds < MaxRounds))
        {
            replica.Hold(content.OldestMs, content.NewestMs);
            _held.Add(place);
            return;
        }

        _retryReason ??= replica.Result?.Election is { } election
            ? $"The HA cluster {replica.Cluster} may need a failover: its elected replica {election.Current.Replica} has sent nothing " +
              "since the server restarted or failed over."
            : $"The HA cluster {replica.Cluster} has just elected a replica, which has not sent the series of replica {replica.Name} yet.";
    }

    // A failover may discard one timeout of samples. After the server's own outage there is a longer backlog, which may be the only copy.
    private bool IsDecided(HaReplica replica, long newestMs) => replica.Result is { Election: Election election } result && (replica.IsElected
        ? newestMs <= election.Current.UntilMs
        : result.IsConfirmed || newestMs <= election.Current.UntilMs + options.Rules.TimeoutMs);
}
