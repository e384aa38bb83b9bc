using System.Net;
using Tsdb.AspNetCore.Transport.Requests;
using Tsdb.Server.Configuration;
using Tsdb.Server.Transport;

namespace Tsdb.Server.Endpoints.Influx;

/// <summary>A UDP datagram of line protocol.</summary>
/// <param name="Lines">Its content.</param>
/// <param name="Sender">Its source address.</param>
/// <param name="ReceivedNs">The time of its lines without a timestamp.</param>
internal sealed record Datagram(byte[] Lines, IPAddress Sender, long ReceivedNs)
{
    private const int OverheadBytes = 160;

    /// <summary>The approximate memory that it takes in a queue.</summary>
    public int SizeBytes => Lines.Length + OverheadBytes;

    public InProcessWrite ToWrite(UdpOptions udp) =>
        new(Lines, QueryString.Create("db", udp.Database).Add("precision", udp.Precision ?? ""), udp.Token, "UDP", Sender)
        {
            Received = new ReceiveTime(ReceivedNs),
        };
}
