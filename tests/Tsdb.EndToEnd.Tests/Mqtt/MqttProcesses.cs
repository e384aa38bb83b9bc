using Tsdb.Testing.Mqtt;
using Tsdb.Testing.Processes;

namespace Tsdb.EndToEnd.Tests.Mqtt;

internal static class MqttProcesses
{
    public static async Task<Broker> StartBrokerAsync(string directory) => await Broker.TryStartAsync(directory) ?? throw new IgnoreException(Broker.Missing);

    /// <summary>Starts a server, and waits until it has subscribed.</summary>
    public static Task<ServerProcess> SubscribeAsync(string directory, Broker broker, string[] topics, params string[] arguments) =>
        Subscriber.ConnectedAsync(ServerProcess.StartAsync(directory, [.. Subscriber.Flags(broker.Url, topics), .. arguments]));
}
