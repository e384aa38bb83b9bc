using System.Buffers;
using System.IO.Pipelines;
using MQTTnet.Adapter;
using MQTTnet.Formatter;
using MQTTnet.Packets;
using MQTTnet.Protocol;
using Tsdb.Server.Mqtt;
using Tsdb.Testing.Samples;

namespace Tsdb.Server.Tests.Mqtt;

public sealed class PacketReaderTests
{
    [Test]
    public async Task ReadAsync_RandomPacketsInRandomPieces_PassesSmallOnesWhole_AndCutsHugeOnes([Values] bool isVersion5)
    {
        var random = new Random(TestSize.Seed);
        var format = new MqttPacketFormatterAdapter(isVersion5 ? MqttProtocolVersion.V500 : MqttProtocolVersion.V311, new MqttBufferWriter(4096, 1 << 20));
        MqttPublishPacket[] sent = [.. Enumerable.Range(1, TestSize.Of(quick: 40, full: 400)).Select(id => RandomPacket(random, (ushort)id, isVersion5))];
        var link = new Pipe(new PipeOptions(pauseWriterThreshold: 1, resumeWriterThreshold: 1));
        Task sending = SendAsync(link.Writer, sent.Select(packet => format.Encode(packet).ToArray()), new Random(TestSize.Seed));
        var reader = new PacketReader(link.Reader.AsStream(), isVersion5);
        var decoder = new MqttPacketFormatterAdapter(format.ProtocolVersion, new MqttBufferWriter(1, 1));

        foreach (MqttPublishPacket expected in sent)
        {
            var read = (MqttPublishPacket)decoder.Decode(await ReadPacketAsync(reader));
            Assert.That((read.Topic, read.PacketIdentifier), Is.EqualTo((expected.Topic, expected.PacketIdentifier)));
            bool isHuge = expected.Payload.Length > 2 << 20 || expected.UserProperties is not null;
            Assert.That(read.Payload.Length, isHuge ? Is.InRange((1 << 20) + 1, 1_200_000) : Is.EqualTo(expected.Payload.Length));
            Assert.That(isHuge || read.Payload.ToArray().AsSpan().SequenceEqual(expected.Payload.ToArray()), Is.True);
        }

        Assert.That(await reader.ReadAsync(new byte[1], CancellationToken.None), Is.Zero);
        await sending;
    }

    private static MqttPublishPacket RandomPacket(Random random, ushort id, bool isVersion5)
    {
        byte[] payload = new byte[random.GetItems([0, 100, 200, 20_000, 1 << 20, 3 << 20], 1)[0]];
        random.NextBytes(payload);
        bool hasId = random.Next(2) == 0;
        bool hasHugeProperties = isVersion5 && random.Next(8) == 0;
        return new MqttPublishPacket
        {
            Topic = new string('t', random.GetItems([1, 300, ushort.MaxValue], 1)[0]),
            QualityOfServiceLevel = hasId ? MqttQualityOfServiceLevel.AtLeastOnce : MqttQualityOfServiceLevel.AtMostOnce,
            PacketIdentifier = hasId ? id : default,
            UserProperties = hasHugeProperties ? [.. Enumerable.Repeat(new MqttUserProperty("name", new ReadOnlyMemory<byte>(new byte[60_000])), 25)] : null,
            PayloadSegment = payload,
        };
    }

    private static async Task SendAsync(PipeWriter link, IEnumerable<byte[]> packets, Random random)
    {
        foreach (byte[] packet in packets)
        {
            for (Memory<byte> rest = packet; !rest.IsEmpty;)
            {
                int length = Math.Min(rest.Length, random.Next(2) == 0 ? 1 : random.Next(1, 200_000));
                await link.WriteAsync(rest[..length]);
                rest = rest[length..];
            }
        }

        await link.CompleteAsync();
    }

    private static async Task<ReceivedMqttPacket> ReadPacketAsync(PacketReader reader)
    {
        byte type = (await ReadExactlyAsync(reader, 1))[0];
        int length = 0;
        for (int shift = 0, group = 0x80; group >= 0x80; shift += 7)
        {
            group = (await ReadExactlyAsync(reader, 1))[0];
            length |= (group & 0x7F) << shift;
        }

        return new ReceivedMqttPacket(type, await ReadExactlyAsync(reader, length), length);
    }

    private static async Task<byte[]> ReadExactlyAsync(PacketReader reader, int count)
    {
        byte[] bytes = new byte[count];
        for (int filled = 0, read; filled < count; filled += read)
        {
            read = await reader.ReadAsync(bytes.AsMemory(filled), CancellationToken.None);
            Assert.That(read, Is.Positive);
        }

        return bytes;
    }
}
