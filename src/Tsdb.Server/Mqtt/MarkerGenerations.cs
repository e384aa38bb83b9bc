namespace Tsdb.Server.Mqtt;

/// <summary>Ties <see cref="FilterMarkers"/> to one session, which they can outlast. For one connection.</summary>
/// <remarks>
/// Markers belong to a numbered generation, which is valid while it has the markers of the empty filter. Whichever state of the server creates the session
/// again ends all generations, and with them the markers of filters that it does not know. It finds them by their reservations: empty sessions that are
/// numbered from 0, and stay, so that a number is not used again.
/// </remarks>
/// <param name="client">Connects to the broker.</param>
/// <param name="clientId">That of the subscriber.</param>
/// <param name="throwIfEnded">Fails if the subscriber's connection has ended.</param>
internal sealed class MarkerGenerations(MarkerClient client, string clientId, Func<CancellationToken, Task> throwIfEnded)
{
    /// <summary>Limits the reservations, which each question visits, as while another client keeps cleaning the session.</summary>
    public const int MaxCount = 50;

    private const string Empty = "";

    private int? _valid; // the generation that this connection has found or started; no other is valid then
    private int? _next; // the first unused number, while this connection knows that none is valid

    /// <summary>True if none can be started, because all numbers are used.</summary>
    public bool AreExhausted => _next >= MaxCount;

    /// <summary>Returns the markers of a generation.</summary>
    public FilterMarkers MarkersOf(int generation) => new(client, clientId, generation, throwIfEnded);

    /// <summary>Finds out whether a generation is valid. If so, it repairs its markers, and returns <see cref="MarkerFinding.Intact"/>.</summary>
    public async Task<MarkerFinding> AskAsync(int generation, int firstMarker, CancellationToken cancellationToken)
    {
        FilterMarkers markers = MarkersOf(generation);
        bool isReserved = await TryReserveAsync(generation, cancellationToken); // at each question, so that no reservation expires before a marker
        MarkerFinding finding = isReserved ? await markers.AskAsync(Empty, firstMarker, cancellationToken) : MarkerFinding.Unanswered;
        _valid = finding is MarkerFinding.Intact or MarkerFinding.Damaged ? generation : _valid;
        if (_valid != generation || finding is MarkerFinding.Intact or MarkerFinding.Unanswered)
        {
            return finding;
        }

        await markers.TryCreateAsync(Empty, cancellationToken); // or the next question tries again
        return MarkerFinding.Intact;
    }

    /// <summary>Returns the markers of a generation to create some; null if the broker does not answer.</summary>
    /// <remarks>They would pass for those of a later generation unless the number is reserved.</remarks>
    public async Task<FilterMarkers?> TryOpenAsync(int generation, CancellationToken cancellationToken) =>
        _valid == generation || await TryReserveAsync(generation, cancellationToken) ? MarkersOf(generation) : null;

    /// <summary>Returns the valid generation, or else starts one; null if the broker does not answer, or they <see cref="AreExhausted"/>.</summary>
    /// <remarks>If each started its own, two servers with one client ID would keep ending each other's.</remarks>
    public async Task<int?> TryJoinAsync(int firstMarker, CancellationToken cancellationToken)
    {
        if (_next is null && await DeleteInAllAsync([], cancellationToken) is int count)
        {
            MarkerFinding ofLast = count == 0 ? MarkerFinding.Absent : await AskAsync(Math.Min(count, MaxCount) - 1, firstMarker, cancellationToken);
            if (ofLast is MarkerFinding.Intact or MarkerFinding.Unanswered)
            {
                return _valid;
            }

            _next = count == 0 ? 0 : await DeleteInAllAsync([Empty], cancellationToken);
        }

        return _next is int next and < MaxCount ? await TryStartAsync(next, cancellationToken) : null;
    }

    /// <summary>Ends all generations. Returns false if one may still be valid.</summary>
    /// <param name="own">That of this server, to <see cref="DiscardAsync"/> if the broker has it.</param>
    /// <param name="filters">The filters that may have markers in it.</param>
    /// <param name="cancellationToken">Aborts the deletion.</param>
    public async Task<bool> TryEndAllAsync(int? own, string[] filters, CancellationToken cancellationToken)
    {
        (_valid, _next) = (null, await DeleteInAllAsync([Empty], cancellationToken));
        await (own < _next ? DiscardAsync(own.Value, filters, cancellationToken) : Task.CompletedTask);
        return _next is not null;
    }

    /// <summary>Deletes the sessions of a generation that has just been asked for or ended, except its reservation, while the broker answers.</summary>
    public async Task DiscardAsync(int generation, string[] filters, CancellationToken cancellationToken)
    {
        FilterMarkers markers = MarkersOf(generation);
        if (await markers.TryDeleteAsync([Empty, .. filters], cancellationToken))
        {
            await markers.TryDeleteGuardsAsync(Empty, cancellationToken);
        }
    }

    /// <summary>Deletes the markers of filters in each generation that may be valid. Returns false if one may remain.</summary>
    public async Task<bool> TryDeleteAsync(string[] filters, CancellationToken cancellationToken)
    {
        if (_valid is int valid)
        {
            return await VisitReservationAsync(valid, cancellationToken) is not null && await MarkersOf(valid).TryDeleteAsync(filters, cancellationToken);
        }

        return _next is not null || await DeleteInAllAsync(filters, cancellationToken) is not null;
    }

    private async Task<int?> TryStartAsync(int generation, CancellationToken cancellationToken)
    {
        _next = null;
        bool isReserved = await VisitReservationAsync(generation, cancellationToken) is not null;
        return _valid = isReserved && await MarkersOf(generation).TryCreateAsync(Empty, cancellationToken) ? generation : null;
    }

    // Returns the first unused number; null if a marker may remain.
    private async Task<int?> DeleteInAllAsync(string[] filters, CancellationToken cancellationToken)
    {
        int generation = 0;
        bool? isReserved;
        while ((isReserved = await VisitReservationAsync(generation, cancellationToken)) is true)
        {
            if (!await MarkersOf(generation++).TryDeleteAsync(filters, cancellationToken))
            {
                return null;
            }
        }

        return isReserved is false && await client.TryDeleteAsync(Reservation(generation), cancellationToken) ? generation : null;
    }

    private async Task<bool> TryReserveAsync(int last, CancellationToken cancellationToken)
    {
        for (int generation = 0; generation <= last; generation++)
        {
            if (await VisitReservationAsync(generation, cancellationToken) is null)
            {
                return false;
            }
        }

        return true;
    }

    // This precedes every deletion, which would hit the subscriber's session on a broker that has begun to assign client IDs.
    private async Task<bool?> VisitReservationAsync(int generation, CancellationToken cancellationToken)
    {
        bool? wasPresent = await client.VisitAsync(Reservation(generation), cancellationToken);
        await throwIfEnded(cancellationToken);
        return wasPresent;
    }

    private string Reservation(int generation) => FilterMarkers.NameOf(clientId, generation, Empty, 'r', 0);
}
