using System.Net;
using MQTTnet;
using MQTTnet.Packets;
using MQTTnet.Protocol;
using Tsdb.Ingest.Messages;
using Tsdb.Server.Configuration;

namespace Tsdb.Server.Tests.Mqtt;

/// <summary>The settings of a subscriber to <c>busy/+</c>, and its messages.</summary>
internal static class MqttSamples
{
    public static MqttOptions Options { get; } = OptionsFor("busy/{device}");

    public static MqttOptions OptionsFor(params string[] patterns) => new()
    {
        Broker = new DnsEndPoint("localhost", 1883),
        Tls = null,
        Patterns = Array.ConvertAll(patterns, pattern => new TopicPattern(pattern)),
        Username = null,
        Password = null,
        ClientId = null,
        IsVersion5 = false,
        IsAedes = null,
        QueueLimit = null,
        Token = null,
    };

    public static MqttApplicationMessageReceivedEventArgs Message(bool isRetained, MqttQualityOfServiceLevel level = MqttQualityOfServiceLevel.AtLeastOnce)
    {
        var message = new MqttApplicationMessage { Topic = "busy/a", Retain = isRetained, QualityOfServiceLevel = level };
        return new("client", message, new MqttPublishPacket(), (_, _) => Task.CompletedTask);
    }
}
