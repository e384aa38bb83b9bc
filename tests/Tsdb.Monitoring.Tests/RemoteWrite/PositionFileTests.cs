using Tsdb.Monitoring.RemoteWrite;
using Tsdb.Storage.Sending;
using Tsdb.Testing.Files;

namespace Tsdb.Monitoring.Tests.RemoteWrite;

public sealed class PositionFileTests
{
    [Test]
    public void Decode_DocumentedExample_RoundTrips()
    {
        byte[] golden = System.Text.Encoding.UTF8.GetBytes(FormatDocument.Fenced("```json REMOTE_WRITE\n"));

        Dictionary<string, SendPosition> positions = PositionFile.Decode(golden, "example");

        Assert.That((positions["central"].TimeNs, positions["central"].Shards?.Count), Is.EqualTo((1_700_000_000_000_000_000, 512)));
        Assert.That(PositionFile.Encode(positions), Is.EqualTo(golden));
    }

    [Test]
    public void Decode_EarlierVersion_HasThePositionsOfTheExample_AndHasSentAllDatabases([Values(1, 2)] int version)
    {
        byte[] earlier = Golden(version);

        byte[] written = PositionFile.Encode(PositionFile.Decode(earlier, "example"));

        Assert.That(System.Text.Encoding.UTF8.GetString(written), Is.EqualTo(FormatDocument.Fenced("```json REMOTE_WRITE\n")));
        Assert.That((PositionFile.HasSentAll(earlier, "example"), PositionFile.HasSentAll(written, "example")), Is.EqualTo((true, false)));
    }

    internal static byte[] Golden(int version) =>
        File.ReadAllBytes(Path.Combine(RepositoryPaths.Root, "tests", "Tsdb.Monitoring.Tests", "RemoteWrite", $"remote-write-{version}.json"));
}
