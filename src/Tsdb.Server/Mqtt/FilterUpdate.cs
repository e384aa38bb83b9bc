using Tsdb.Ingest.Messages;
using Tsdb.Server.Configuration;

namespace Tsdb.Server.Mqtt;

/// <summary>The subscriptions that the broker has answered, or that its markers prove.</summary>
/// <param name="Filters">Their filters.</param>
/// <param name="Refusal">What it has not granted; null if nothing.</param>
internal sealed record AnsweredFilters(string[] Filters, string? Refusal)
{
    public static AnsweredFilters None { get; } = new([], null);

    /// <summary>The filters, unless one of them is refused.</summary>
    public string[] Granted => Refusal is null ? Filters : [];
}

/// <summary>Gives the session the filters of the patterns, on one connection. Single use.</summary>
/// <remarks>
/// Some brokers discard the backlog of a filter that is unsubscribed, and send two copies while it overlaps its replacement. Nothing marks the end of that
/// backlog, so such a filter is replaced only on Mosquitto and Aedes, which keep it, or on an operator's command. Without that command, no filter is
/// removed while a marker remains that this server knows of. A filter that waits for its replacement is not renewed: after a restore, the session may already
/// have the replacement, and the two would double messages.
/// </remarks>
internal sealed class FilterUpdate(MqttOptions options, BrokerConnection connection, BrokerProbe probe)
{
    private volatile string[] _outdated = []; // unwanted, and overlapping a wanted one
    private volatile string[] _dropped = []; // the other unwanted ones
    private StoredSession _session = null!;
    private SessionMarkers _markers = null!;
    private FormerFilters _former = null!;
    private string[] _deferred = [];
    private bool _defersReplacement;
    private bool _mayReplace; // without an operator
    private bool _wasGranted; // the broker has the recorded filters, unless it has lost data

    /// <summary>Those of this connection. Set it to those of one that has just ended, so that they cause no second replay.</summary>
    public AnsweredFilters Answered { get; set; } = AnsweredFilters.None;

    /// <summary>True if <see cref="CompleteAsync"/> is due.</summary>
    public bool HasDeferred => _deferred is not [] || _defersReplacement;

    /// <summary>True if <see cref="ReplaceAsync"/> has anything to do. Any thread may ask.</summary>
    public bool HasUnwanted => Unwanted is not [];

    /// <summary>True if <see cref="RetryAsync"/> is due.</summary>
    public bool IsRetryDue => WaitsForMarkers || _former.AreDue(Answered.Filters);

    /// <summary>The filters of the patterns that wait to replace an earlier one.</summary>
    public string[] Replacing => Array.FindAll(options.Filters, filter => TopicFilters.OverlapsAny(filter, _outdated));

    private bool WaitsForMarkers => _dropped is not [] || (_mayReplace && _outdated is not []);

    private string[] Unwanted => [.. _outdated, .. _dropped];

    private string[] Recorded => _session.Value.Filters;

    /// <summary>Makes the changes that need no operator, and need not wait for the <see cref="BacklogEnd"/>.</summary>
    /// <remarks>The broker may lack a recorded filter, so it is renewed. In 3.1.1 that causes a replay, so it waits, or markers decide.</remarks>
    /// <param name="session">The stored session.</param>
    /// <param name="markers">Its markers.</param>
    /// <param name="isPresent">True if the broker has kept it.</param>
    /// <param name="isAedes">True if that broker is Aedes.</param>
    /// <param name="cancellationToken">Aborts the update.</param>
    public async Task SubscribeAsync(StoredSession session, SessionMarkers markers, bool isPresent, bool isAedes, CancellationToken cancellationToken)
    {
        (_session, _markers, _former) = (session, markers, new FormerFilters(options, session, markers));
        Answered = isPresent ? Answered : AnsweredFilters.None;
        Answered = Answered with { Filters = [.. Answered.Filters.Union(await markers.CheckAsync(Answered.Granted, cancellationToken))] };
        (string[] wanted, string[] kept) = (options.Filters, isPresent ? Recorded : []);
        _outdated = [.. kept.Except(wanted).Where(filter => TopicFilters.OverlapsAny(filter, wanted))];
        string[] dropped = [.. Recorded.Except(wanted).Except(_outdated)];
        _wasGranted = session.IsGranted;
        string[] settled = _wasGranted && session.NeedsMarkers ? kept : [.. kept.Intersect(Answered.Filters)];
        string[] needed = [.. wanted.Except(Replacing).Except(settled)];
        _deferred = options.IsVersion5 ? [] : Array.FindAll(needed, filter => isAedes || kept.Contains(filter));
        _defersReplacement = isAedes && _outdated is not [];
        await AddAndDropAsync([.. needed.Except(_deferred)], dropped, cancellationToken);
        _mayReplace = !isAedes && _outdated is not [] && await probe.IsMosquittoAsync(cancellationToken);
        await ReplaceIfSafeAsync(cancellationToken);
    }

    /// <summary>Makes the changes that were deferred.</summary>
    public async Task CompleteAsync(CancellationToken cancellationToken)
    {
        string[] added = _deferred;
        _deferred = [];
        await ChangeAsync(added, [], cancellationToken);
        _mayReplace |= _defersReplacement;
        await ReplaceIfSafeAsync(cancellationToken);
        _defersReplacement = false;
    }

    /// <summary>Makes the changes that a remaining marker has prevented, if it can now be deleted.</summary>
    public async Task RetryAsync(CancellationToken cancellationToken)
    {
        await AddAndDropAsync([], _dropped, cancellationToken);
        await ReplaceIfSafeAsync(cancellationToken);
    }

    /// <summary>Returns what is not subscribed; null if nothing.</summary>
    public string? DescribeMissing()
    {
        bool defersOnlyRenewals = _wasGranted && !_defersReplacement && _deferred.All(Recorded.Contains);
        if (HasDeferred && !defersOnlyRenewals)
        {
            return $"the server waits for the end of the backlog before it subscribes to {string.Join(", ", _deferred.Concat(Replacing))}";
        }

        if (_outdated is not [] && !_mayReplace)
        {
            string outdated = string.Join(", ", _outdated);
            return $"the server keeps {outdated} instead of {string.Join(", ", Replacing)}, because this broker may discard the backlog of a replaced filter; "
                + $"{outdated} is not renewed, and delivers nothing if the session has lost it; "
                + $"once any backlog has arrived, send POST {FilterCommands.ReplacePath}";
        }

        return WaitsForMarkers
            ? $"the session keeps {string.Join(", ", Unwanted)} and lacks any replacement until its markers are deleted, which is tried every 5 min; "
                + $"let the broker accept a second connection, or send POST {FilterCommands.ReplacePath}"
            : Answered.Refusal;
    }

    /// <summary>Leaves a renewal of all filters to <see cref="CompleteAsync"/>. The session must have no unwanted one.</summary>
    public void DeferRenewal() => (_deferred, _wasGranted, Answered) = (options.Filters, _session.IsGranted, AnsweredFilters.None);

    /// <summary>Replaces or removes all unwanted filters, even if a marker remains.</summary>
    public async Task ReplaceAsync(CancellationToken cancellationToken)
    {
        bool areUnmarked = await _markers.DeleteOrWarnAsync(Unwanted, cancellationToken);
        await ChangeAsync(Replacing, Unwanted, cancellationToken);
        _former.Add(areUnmarked ? [] : Unwanted);
        (_outdated, _dropped) = ([], []);
    }

    private async Task AddAndDropAsync(string[] added, string[] dropped, CancellationToken cancellationToken)
    {
        bool drops = await _markers.TryReleaseAsync(dropped, cancellationToken);
        await ChangeAsync(added, drops ? dropped : [], cancellationToken);
        _dropped = drops ? [] : dropped;
    }

    private async Task ReplaceIfSafeAsync(CancellationToken cancellationToken)
    {
        if (_mayReplace && _outdated is not [] && await _markers.TryReleaseAsync(_outdated, cancellationToken))
        {
            await ChangeAsync(Replacing, _outdated, cancellationToken);
            _outdated = [];
        }
    }

    // A filter is recorded before it is subscribed and becomes a former one after it is unsubscribed, so that none remains after a crash.
    private async Task ChangeAsync(string[] added, string[] removed, CancellationToken cancellationToken)
    {
        string[] former = await _former.TakeAsync(Answered.Filters, added, cancellationToken);
        bool isRenewal = removed is [] && added.All(Recorded.Contains);
        await _session.SetFiltersAsync([.. Recorded.Union(added)], areGranted: _wasGranted && isRenewal, cancellationToken);
        (string? refusal, string[] existing) = await connection.ChangeFiltersAsync(added, [.. removed, .. former], cancellationToken);
        Answered = new AnsweredFilters([.. Answered.Filters.Union(added)], refusal ?? Answered.Refusal);
        await _former.CompleteAsync([.. existing.Intersect(former)], cancellationToken);
        await _markers.CompleteAsync(Answered.Granted, cancellationToken); // before the grant, after which a filter without markers is not renewed
        string[] remaining = [.. Recorded.Except(removed)];
        bool areAllAnswered = _wasGranted || remaining.Concat(_deferred).All(Answered.Filters.Contains);
        await _session.SetFiltersAsync(remaining, areGranted: areAllAnswered && Answered.Refusal is null, cancellationToken);
        _markers.ReportOmissions();
    }
}
