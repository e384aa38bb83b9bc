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

/// <summary>Reads, creates and deletes the markers of filters, in one of the <see cref="MarkerGenerations"/>.</summary>
/// <remarks>
/// A marker is an empty session that is created after its filter is granted, and deleted before that is removed. The question for a session creates it, so
/// a second one, its guard, is created before the question, and deleted if the marker was present. A marker without a guard thus proves the filter.
/// </remarks>
/// <param name="client">Connects to the broker.</param>
/// <param name="clientId">That of the subscriber.</param>
/// <param name="generation">Is part of each name, so that the markers of an ended one prove nothing.</param>
/// <param name="throwIfEnded">Fails if the subscriber's connection has ended, as it does if the broker has restarted, or assigns client IDs.</param>
internal sealed class FilterMarkers(MarkerClient client, string clientId, int generation, Func<CancellationToken, Task> throwIfEnded)
{
    /// <summary>The number for each filter. An interrupted question leaves one guarded.</summary>
    public const int Count = 3;

    /// <summary>Returns the client ID of a marker (m), a guard (g) or another auxiliary session: docs/formats/state-records.md#mqtt-session.</summary>
    public static string NameOf(string clientId, int generation, string filter, char kind, int index) =>
        $"{clientId}-{generation}-{Crc32C.Compute(System.Text.Encoding.UTF8.GetBytes(filter)):x8}{kind}{index}";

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
        return await TryDeleteGuardsAsync(filter, cancellationToken);
    }

    /// <summary>Returns false if a marker may remain.</summary>
    public Task<bool> TryDeleteAsync(string[] filters, CancellationToken cancellationToken) =>
        TryDeleteSessionsAsync(filters.SelectMany(filter => Enumerable.Range(0, Count).Select(index => Marker(filter, index))), cancellationToken);

    /// <summary>Returns false if a guard may remain. The markers must be true, or deleted.</summary>
    public Task<bool> TryDeleteGuardsAsync(string filter, CancellationToken cancellationToken) =>
        TryDeleteSessionsAsync(Enumerable.Range(0, Count).Select(index => Guard(filter, index)), cancellationToken);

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

    private string Marker(string filter, int index) => NameOf(clientId, generation, filter, 'm', index);

    private string Guard(string filter, int index) => NameOf(clientId, generation, filter, 'g', index);
}
