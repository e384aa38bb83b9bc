using Tsdb.Cluster.Transport;

namespace Tsdb.Server.Tests.Transport;

public sealed class GrpcStatusTextTests
{
    [TestCase("use a/b; c: \"d\", $e=f&g?#@+", "use a/b; c: \"d\", $e=f&g?#@+")]
    [TestCase("5% ü\n😀 ", "5%25 %C3%BC%0A%F0%9F%98%80")]
    public void Encode_Message_EscapesOnlyWhatTheProtocolRequires(string message, string expected) =>
        Assert.That(GrpcStatusText.Encode(message), Is.EqualTo(expected));

    [Test]
    public void Encode_LongMessage_FitsTheHeaderLimit() => Assert.That(GrpcStatusText.Encode(new string('€', 9000)), Has.Length.LessThan(6000));
}
