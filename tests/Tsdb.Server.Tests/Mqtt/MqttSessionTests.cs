using Tsdb.Server.Mqtt;
using Tsdb.Testing.Files;

namespace Tsdb.Server.Tests.Mqtt;

public sealed class MqttSessionTests
{
    [Test]
    public void GoldenFile_IsReadAndWrittenUnchanged()
    {
        byte[] golden = ReadGolden("mqtt-session-1.json");

        var session = MqttSession.Decode(golden);

        Assert.That($"{session.ClientId} {string.Join(' ', session.Filters)}", Is.EqualTo("tsdb0123456789abcdef zigbee2mqtt/+ tele/#"));
        Assert.That(session.Encode(), Is.EqualTo(golden.AsSpan().TrimEnd("\r\n"u8).ToArray()));
    }

    [TestCase("granted", "tsdb0123456789abcdef tele/# mqtt://broker:1883")]
    [TestCase("former", "tsdb0123456789abcdef tele/# ")]
    [TestCase("generation", "site tele/# ")]
    [TestCase("guarded", "site tele/# ")]
    public void GoldenFile_WithFurtherMembers_IsReadWithoutThem(string name, string expected)
    {
        var session = MqttSession.Decode(ReadGolden($"mqtt-session-1-{name}.json"));

        Assert.That($"{session.ClientId} {session.Filters.Single()} {session.Broker}", Is.EqualTo(expected));
    }

    [Test]
    public void Decode_LaterVersion_Throws() =>
        Assert.That(() => MqttSession.Decode("""{"version":2,"clientId":"a","filters":[]}"""u8), Throws.TypeOf<InvalidDataException>());

    private static byte[] ReadGolden(string name) => File.ReadAllBytes(Path.Combine(RepositoryPaths.Root, "tests", "Tsdb.Server.Tests", "Mqtt", name));
}
