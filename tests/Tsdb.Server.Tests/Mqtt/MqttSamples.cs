using System.Net;
using MQTTnet;
using MQTTnet.Packets;
using MQTTnet.Protocol;
using Tsdb.Import.Messages;
using Tsdb.Server.Configuration;

namespace Tsdb.Server.Tests.Mqtt;

/// <summary>The settings of a subscriber to <c>busy/+</c>, and its messages.</summary>
internal static class MqttSamples
{
    public static MqttOptions Options { get; } = new()
    {
        Url = "mqtt://localhost:1883",
        Broker = new DnsEndPoint("localhost", 1883),
        Tls = null,
        Patterns = [new TopicPattern("busy/{device}")],
        Username = null,
        Password = null,
        ClientId = null,
        IsVersion5 = false,
        Token = null,
    };

    public static MqttApplicationMessageReceivedEventArgs Message(MqttQualityOfServiceLevel level, int bytes = 0)
    {
        var message = new MqttApplicationMessage { Topic = "busy/a", PayloadSegment = new byte[bytes], QualityOfServiceLevel = level };
        return new("client", message, new MqttPublishPacket(), (_, _) => Task.CompletedTask);
    }
}
