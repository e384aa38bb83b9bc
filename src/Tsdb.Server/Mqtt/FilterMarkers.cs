using Tsdb.Encoding.Checksums;

namespace Tsdb.Server.Mqtt;

/// <summary>What the markers of a filter show.</summary>
internal enum MarkerFinding
{
    /// <summary>The broker has refused, or has not answered.</summary>
    Unanswered,

    /// <summary>Each marker has a guard, and so proves nothing.</summary>
    Inconclusive,

    /// <summary>The broker may lack the filter.</summary>
    Absent,

    /// <summary>It has the filter, but a guard remains.</summary>
    Damaged,

    /// <summary>It has the filter.</summary>
    Intact,
}

/// <summary>Reads, creates and deletes the markers of filters. It relies on no stored state, which a rollback could outdate.</summary>
/// <remarks>
/// A marker is an empty session that is created after its filter is granted, and deleted before that is removed. The question for a session creates it, so
/// a second one, its guard, is created before the question, and deleted if the marker was present. A marker without a guard thus proves the filter.
/// </remarks>
/// <param name="client">Connects to the broker.</param>
/// <param name="clientId">That of the subscriber.</param>
/// <param name="throwIfEnded">Fails if the subscriber's connection has ended, as it does if the broker has restarted, or assigns client IDs.</param>
internal sealed class FilterMarkers(MarkerClient client, string clientId, Func<CancellationToken, Task> throwIfEnded)
{
    /// <summary>The number for each filter. An interrupted question leaves one guarded.</summary>
    public const int Count = 3;

    /// <summary>Returns the client ID of a marker (<c>m</c>), a guard (<c>g</c>) or a test (<c>t</c>): docs/formats/state-records.md#mqtt-session.</summary>
    public static string NameOf(string clientId, string filter, char kind, int index) =>
        $"{clientId}-{Crc32C.Compute(System.Text.Encoding.UTF8.GetBytes(filter)):x8}{kind}{index}";

    /// <summary>Asks for the marker with an index, or for the next that has no guard.</summary>
    public async Task<MarkerFinding> AskAsync(string filter, int first, CancellationToken cancellationToken)
    {
        foreach (int index in Enumerable.Range(first, Count).Select(turn => turn % Count))
        {
            bool? wasGuarded = await client.VisitAsync(Guard(filter, index), cancellationToken);
            if (wasGuarded is true)
            {
                await throwIfEnded(cancellationToken);
                continue;
            }

            return (wasGuarded is null ? null : await client.VisitAsync(Marker(filter, index), cancellationToken)) switch
            {
                null => MarkerFinding.Unanswered,
                false => MarkerFinding.Absent,
                true => await client.TryDeleteAsync(Guard(filter, index), cancellationToken) && index == first ? MarkerFinding.Intact : MarkerFinding.Damaged,
            };
        }

        return MarkerFinding.Inconclusive;
    }

    /// <summary>Gives a filter that the subscriber's connection has all its markers, without guards. Returns false if that is incomplete.</summary>
    public async Task<bool> TryCreateAsync(string filter, CancellationToken cancellationToken)
    {
        await throwIfEnded(cancellationToken);
        for (int index = 0; index < Count; index++)
        {
            if (await client.VisitAsync(Marker(filter, index), cancellationToken) is null)
            {
                return false;
            }
        }

        await throwIfEnded(cancellationToken);
        return await TryDeleteSessionsAsync(Enumerable.Range(0, Count).Select(index => Guard(filter, index)), cancellationToken);
    }

    /// <summary>Returns false if a marker may remain.</summary>
    public async Task<bool> TryDeleteAsync(string[] filters, CancellationToken cancellationToken)
    {
        // A broker that has begun to assign client IDs would delete the subscriber's session.
        string test = NameOf(clientId, "", 't', 0);
        bool isAnswered = await client.VisitAsync(test, cancellationToken) is not null;
        await throwIfEnded(cancellationToken);
        IEnumerable<string> markers = filters.SelectMany(filter => Enumerable.Range(0, Count).Select(index => Marker(filter, index)));
        return isAnswered && await TryDeleteSessionsAsync(markers.Prepend(test), cancellationToken);
    }

    private async Task<bool> TryDeleteSessionsAsync(IEnumerable<string> names, CancellationToken cancellationToken)
    {
        foreach (string name in names)
        {
            if (!await client.TryDeleteAsync(name, cancellationToken))
            {
                return false;
            }
        }

        return true;
    }

    private string Marker(string filter, int index) => NameOf(clientId, filter, 'm', index);

    private string Guard(string filter, int index) => NameOf(clientId, filter, 'g', index);
}
