using System.Net.Sockets;
using System.Text.RegularExpressions;
using Tsdb.Testing.Processes;

namespace Tsdb.EndToEnd.Tests.Mqtt;

/// <summary>The broker's side of MQTT 3.1.1, packet by packet.</summary>
internal static partial class Packets
{
    public const byte Subscribe = 0x82;

    public static readonly byte[] Refusal = [0x20, 2, 0, 5];

    /// <summary>Returns true for a CONNECT of the session's guard, or of its test for assigned client IDs.</summary>
    public static bool IsOfGuard(ReadOnlySpan<byte> connect) => GuardName().IsMatch(System.Text.Encoding.Latin1.GetString(connect));

    public static byte[] Message(byte number, bool isRetained = false) =>
        [isRetained ? (byte)0x33 : (byte)0x32, 8, 0, 3, .. "m/a"u8, 0, number, (byte)('0' + number)];

    public static async Task AnswerProbeAsync(NetworkStream stream, int results)
    {
        await GrantAsync(stream, results);
        byte[] unsubscribe = await ReadPacketAsync(stream);
        await stream.WriteAsync((byte[])[0xB0, 2, unsubscribe[2], unsubscribe[3]]);
    }

    public static async Task AnswerPingAsync(NetworkStream stream)
    {
        Assert.That(await ReadPacketAsync(stream), Is.EqualTo((byte[])[0xC0, 0]), "PINGREQ");
        await stream.WriteAsync((byte[])[0xD0, 0]);
    }

    public static async Task AnswerClosingAsync(NetworkStream stream)
    {
        await AnswerPingAsync(stream);
        Assert.That(await ReadPacketAsync(stream), Is.EqualTo((byte[])[0xE0, 0]), "DISCONNECT");
    }

    public static async Task GrantAsync(NetworkStream stream, int filters = 1)
    {
        byte[] packet;
        while ((packet = await ReadPacketAsync(stream))[0] != Subscribe)
        {
            Assert.That(packet[0], Is.Not.EqualTo(0xA2), "UNSUBSCRIBE");
        }

        await stream.WriteAsync((byte[])[0x90, (byte)(2 + filters), packet[2], packet[3], .. Enumerable.Repeat<byte>(1, filters)]);
    }

    // Of up to 129 bytes.
    public static async Task<byte[]> ReadPacketAsync(NetworkStream stream)
    {
        byte[] header = new byte[2];
        await stream.ReadExactlyAsync(header).AsTask().WaitAsync(Eventually.MaxWait);
        byte[] packet = [.. header, .. new byte[header[1]]];
        await stream.ReadExactlyAsync(packet.AsMemory(2));
        return packet;
    }

    [GeneratedRegex("-0-[0-9a-f]{8}c[01]")]
    private static partial Regex GuardName();
}
