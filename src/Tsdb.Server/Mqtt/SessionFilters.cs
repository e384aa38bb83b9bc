using System.Diagnostics.CodeAnalysis;
using MQTTnet;
using Tsdb.Server.Configuration;

namespace Tsdb.Server.Mqtt;

/// <summary>Gives the session the filters of the patterns. One instance serves all connections. Safe for concurrent use.</summary>
/// <remarks>
/// In MQTT 5, each connection subscribes to all filters, which replays nothing. In MQTT 3.1.1, a subscription replays the retained messages through the
/// broker's limited queue, so a connection subscribes only to the filters that the session lacks.
/// </remarks>
[SuppressMessage("Design", "CA1001", Justification = "The semaphore has no wait handle.")]
internal sealed class SessionFilters(MqttOptions options, StoredSession session, MqttReport report)
{
    private readonly SemaphoreSlim _updating = new(1, 1);
    private bool _isRenewalDue; // outlasts a connection that ends before the broker has answered

    /// <summary>True if a session that the broker has kept should have exactly the filters of the patterns.</summary>
    public bool AreRecorded => !_isRenewalDue && session.Value.Broker == options.Url && session.Value.Filters.SequenceEqual(options.Filters);

    /// <summary>Subscribes to the missing filters, unsubscribes those of removed patterns, and then records the result.</summary>
    /// <param name="connection">The connection.</param>
    /// <param name="renewsAll">True to subscribe also to the recorded filters, as for a new session.</param>
    /// <param name="cancellationToken">Aborts the update.</param>
    /// <returns>What the broker has refused; null if nothing.</returns>
    public async Task<string?> UpdateAsync(BrokerConnection connection, bool renewsAll, CancellationToken cancellationToken)
    {
        await _updating.WaitAsync(CancellationToken.None);
        try
        {
            _isRenewalDue |= renewsAll;
            string[] recorded = session.Value.Filters;
            bool trustsRecord = !options.IsVersion5 && !_isRenewalDue && session.Value.Broker == options.Url;
            string[] added = trustsRecord ? [.. options.Filters.Except(recorded)] : options.Filters;
            MqttClientSubscribeResultItem[] answers = await connection.ChangeFiltersAsync(added, [.. recorded.Except(options.Filters)], cancellationToken);

            // A refused filter is not recorded, so that the next connection asks for it again.
            MqttClientSubscribeResultItem[] refused = Array.FindAll(answers, answer => answer.ResultCode > MqttClientSubscribeResultCode.GrantedQoS2);
            await session.SetFiltersAsync([.. options.Filters.Except(refused.Select(answer => answer.TopicFilter.Topic))], cancellationToken);
            _isRenewalDue = false;
            if (Array.Find(answers, answer => answer.ResultCode == MqttClientSubscribeResultCode.GrantedQoS0) is { } unreliable)
            {
                report.GrantedOnlyQos0(unreliable.TopicFilter.Topic);
            }

            return refused is [var first, ..] ? $"the broker has refused the filter {first.TopicFilter.Topic} ({first.ResultCode})" : null;
        }
        finally
        {
            _updating.Release();
        }
    }
}
