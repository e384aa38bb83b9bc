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

    [Test]
    public void GoldenFile_WithTheOptionalMembers_IsReadAndWrittenWithoutTheIgnoredOne()
    {
        byte[] golden = ReadGolden("mqtt-session-1-granted.json");

        var session = MqttSession.Decode(golden);

        Assert.That((session.GrantedTo, session.IsAedes, session.IsConnecting), Is.EqualTo(("91d2c07e6a3b5f48", false, true)));
        string expected = System.Text.Encoding.UTF8.GetString(golden).TrimEnd().Replace("\"hasManyTopics\":true,", "", StringComparison.Ordinal);
        Assert.That(System.Text.Encoding.UTF8.GetString(session.Encode()), Is.EqualTo(expected));
    }

    [Test]
    public void GoldenFile_WithFormerFilters_IsReadAndWrittenUnchanged()
    {
        byte[] golden = ReadGolden("mqtt-session-1-former.json");

        var session = MqttSession.Decode(golden);

        Assert.That(session.FormerFilters, Is.EqualTo((string[])["tele/plug/#"]));
        Assert.That(session.Encode(), Is.EqualTo(golden.AsSpan().TrimEnd("\r\n"u8).ToArray()));
    }

    [Test]
    public void GoldenFile_WithTopics_IsReadWithoutThem() =>
        Assert.That(MqttSession.Decode(ReadGolden("mqtt-session-1-topics.json")).Filters, Is.EqualTo((string[])["tele/#"]));

    [Test]
    public void GoldenFile_WithRandomMarkers_HasNoMarkedFilters() =>
        Assert.That(MqttSession.Decode(ReadGolden("mqtt-session-1-markers.json")).MarkedFilters, Is.Null);

    [Test]
    public void GoldenFile_WithMarkedFiltersAlone_HasNoGeneration() =>
        Assert.That(MqttSession.Decode(ReadGolden("mqtt-session-1-marked.json")).Generation, Is.Null);

    [Test]
    public void GoldenFile_WithAGeneration_IsReadAndWrittenUnchanged()
    {
        byte[] golden = ReadGolden("mqtt-session-1-generation.json");

        var session = MqttSession.Decode(golden);

        Assert.That((session.AllowsMarkers, session.MarkersDisplace), Is.EqualTo((false, true)));
        Assert.That((session.HasStaleMarkers, session.MarkedFilters![0], session.NextMarker), Is.EqualTo((true, "tele/#", 2)));
        Assert.That(session.Generation, Is.Zero);
        Assert.That(session.Encode(), Is.EqualTo(golden.AsSpan().TrimEnd("\r\n"u8).ToArray()));
    }

    [Test]
    public void GoldenFile_WithAGuard_IsReadAndWrittenUnchanged()
    {
        byte[] golden = ReadGolden("mqtt-session-1-guarded.json");

        var session = MqttSession.Decode(golden);

        Assert.That(session.IsGuarded, Is.True);
        Assert.That(session.Encode(), Is.EqualTo(golden.AsSpan().TrimEnd("\r\n"u8).ToArray()));
    }

    // CRC-32C has the check value E3069283.
    [Test]
    public void IdentifierOf_IsStable() => Assert.That(BrokerConnection.IdentifierOf("123456789"), Is.EqualTo(0xE306929));

    [Test]
    public void NameOf_IsStable() => Assert.That(FilterMarkers.NameOf("site", 7, "123456789", 'm', 2), Is.EqualTo("site-7-e3069283m2"));

    [Test]
    public void Decode_LaterVersion_Throws() =>
        Assert.That(() => MqttSession.Decode("""{"version":2,"clientId":"a","filters":[]}"""u8), Throws.TypeOf<InvalidDataException>());

    private static byte[] ReadGolden(string name) => File.ReadAllBytes(Path.Combine(RepositoryPaths.Root, "tests", "Tsdb.Server.Tests", "Mqtt", name));
}
