using System.Net;
using Tsdb.Cluster.Consensus;

namespace Tsdb.Cluster.Tests.Consensus;

public sealed class VoterAddressTests
{
    private static readonly object[][] Addresses =
    [
        ["10.0.0.1:9202", new IPEndPoint(IPAddress.Parse("10.0.0.1"), 9203)],
        ["[::1]:9202", new IPEndPoint(IPAddress.IPv6Loopback, 9203)],
        ["first.example:9202", new DnsEndPoint("first.example", 9203)],
    ];

    [TestCaseSource(nameof(Addresses))]
    public void Of_MemberAddress_UsesNextPort(string address, EndPoint expected) => Assert.That(VoterAddress.Of(address), Is.EqualTo(expected));

    [TestCase("first")]
    [TestCase("first:")]
    [TestCase(":9202")]
    [TestCase("first:65535")]
    [TestCase("first:0")]
    public void Of_InvalidAddress_Throws(string address) => Assert.That(() => VoterAddress.Of(address), Throws.TypeOf<FormatException>());
}
